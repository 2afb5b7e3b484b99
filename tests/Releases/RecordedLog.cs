using System.IO.Compression;
using System.IO.Hashing;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Releases;

/// <summary>The result of an entry, cut to a few bytes.</summary>
/// <param name="ContentHash">The lowest bits of the content hash.</param>
/// <param name="Answers">One hexadecimal digit for each command: 0 for a refusal, or else the job's state plus 1.
/// </param>
/// <param name="RowKeys">After a checkpoint, a hash of the keys of the rows; otherwise 0. The content hash does not
/// cover indexes and sums.</param>
internal readonly record struct EntryResult(uint ContentHash, int Answers, uint RowKeys);

internal sealed record RecordedEntry(byte[] Payload, EntryResult Result = default);

/// <summary>The log of a vnode or of the system group, from its first entry.</summary>
/// <remarks>This file is compiled against each release to record the results, and against today's code to check them.
/// </remarks>
internal sealed record RecordedLog(int Seed, bool IsSystem, List<RecordedEntry> Entries)
{
    private const int EntriesPerCheckpoint = 25;

    /// <summary>The first byte of the keys of counters. Each replica expires them at its own pace.</summary>
    private const byte Counters = 0x07;

    public static List<RecordedLog> ReadAll(string path)
    {
        using var reader = new BinaryReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        return ReadList(() => new RecordedLog(reader.ReadInt32(), reader.ReadBoolean(), ReadList(ReadEntry)));

        RecordedEntry ReadEntry() => new(
            reader.ReadBytes(reader.Read7BitEncodedInt()),
            new EntryResult(reader.ReadUInt32(), reader.Read7BitEncodedInt(), reader.ReadUInt32()));

        List<T> ReadList<T>(Func<T> read) => [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => read())];
    }

    public static void WriteAll(string path, List<RecordedLog> logs)
    {
        using var writer = new BinaryWriter(new GZipStream(File.Create(path), CompressionLevel.SmallestSize));
        writer.Write(logs.Count);
        logs.ForEach(log => log.Write(writer));
    }

    /// <summary>Applies the entries to an empty state machine, which is loaded again from each checkpoint.</summary>
    /// <returns>The entries with the results that they have had now.</returns>
    public IEnumerable<RecordedEntry> Replay()
    {
        var store = new MemoryRowStore();
        var machine = Load(store);
        foreach (var entry in Entries)
        {
            var output = new ApplyOutput();
            machine.Apply(machine.Applied + 1, term: new(1), EntryKind.Commands, entry.Payload, output);
            var result = new EntryResult((uint)machine.ContentHash, DigitsOf(output.Answers), RowKeys: 0);
            if (machine.Applied.Value % EntriesPerCheckpoint == 0)
            {
                machine.WriteCheckpoint();
                machine = Load(store);
                result = result with { RowKeys = HashOfKeys(store) };
            }

            yield return entry with { Result = result };
        }
    }

    private static int DigitsOf(List<CommandAnswer> answers) =>
        answers.Aggregate(0, static (digits, one) => (16 * digits) + (one.Answer.IsOk ? (int)one.Answer.State + 1 : 0));

    private static uint HashOfKeys(MemoryRowStore store)
    {
        var rows = new List<StoredRow>();
        store.Scan([], [0xFF], int.MaxValue, rows);
        var hash = new XxHash32();
        rows.RemoveAll(static row => row.IsDeleted || row.Key.Span[0] == Counters);
        rows.ForEach(row => hash.Append(row.Key.Span));
        return hash.GetCurrentHashAsUInt32();
    }

    private IStateMachine Load(MemoryRowStore store) => IsSystem
        ? SystemStateMachine.Load(store, new SystemOptions())
        : JobStateMachine.Load(store, new JobOptions());

    private void Write(BinaryWriter writer)
    {
        writer.Write(Seed);
        writer.Write(IsSystem);
        writer.Write(Entries.Count);
        foreach (var (payload, result) in Entries)
        {
            writer.Write7BitEncodedInt(payload.Length);
            writer.Write(payload);
            writer.Write(result.ContentHash);
            writer.Write7BitEncodedInt(result.Answers);
            writer.Write(result.RowKeys);
        }
    }
}
