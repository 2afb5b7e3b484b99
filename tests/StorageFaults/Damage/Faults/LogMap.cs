using System.Buffers.Binary;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A range of bytes in a file.</summary>
internal readonly record struct Extent(string Path, int Start, int End)
{
    public int Length => End - Start;

    public ReadOnlySpan<byte> In(byte[] file) => file.AsSpan(Start..End);
}

/// <summary>A record of the log. <paramref name="Directory"/> is that of its batch.</summary>
internal sealed record LogRecord(GroupId Group, bool IsEntry, bool IsCopy, long Index, Extent Bytes, Extent Directory)
{
    public const int HeaderBytes = 56;

    public Extent Header => Bytes with { End = Bytes.Start + HeaderBytes };
}

/// <summary>Shows where the records of an intact log are. It follows docs/formats/node-log.md, and shares no code with
/// the product.</summary>
internal sealed class LogMap
{
    public const int SectorBytes = 512;

    private const int BatchHeaderBytes = 64;

    public LogMap(TrialDisk disk)
    {
        var all = disk.Files(disk.LogDirectory)
            .Where(static path => Path.GetExtension(path) == ".log")
            .SelectMany(path => ReadBatches(path, disk[path].Content))
            .OrderBy(static batch => batch.Number)
            .ToList();
        var live = all.FindAll(batch => batch.Epoch >= all[^1].OldestEpoch);
        Batches = live.ConvertAll(static batch => batch.Bytes);
        Records = [.. live.SelectMany(static batch => batch.Records)];
    }

    /// <summary>The batches of the segments in use, in the order in which they were written.</summary>
    public List<Extent> Batches { get; }

    /// <summary>Their records, in the same order.</summary>
    public List<LogRecord> Records { get; }

    private static IEnumerable<Batch> ReadBatches(string path, byte[] slot)
    {
        var epoch = Int(slot, 16);
        var at = SectorBytes;
        while (at < slot.Length && slot.AsSpan(at + 1).StartsWith("TMB"u8) && Int(slot, at + 4) == epoch)
        {
            var bytes = new Extent(path, at, at + Int(slot, at + 28));
            yield return new Batch(Long(slot, at + 16), epoch, Int(slot, at + 52), bytes, ReadRecords(slot, bytes));
            at = RoundUp(bytes.End, SectorBytes);
        }
    }

    private static List<LogRecord> ReadRecords(byte[] slot, Extent batch)
    {
        var count = Int(slot, batch.Start + 32);
        var directory = batch with { Start = batch.End - (8 * (count + 1)) };
        var records = new List<LogRecord>();
        for (var at = batch.Start + BatchHeaderBytes; records.Count < count;)
        {
            var bytes = new Extent(batch.Path, at, at + LogRecord.HeaderBytes + Int(slot, at + 8));
            var group = new GroupId(Int(slot, at + 16));
            var isEntry = slot[at + 20] == 1;
            var isCopy = slot[at + 22] == 1;
            records.Add(new LogRecord(group, isEntry, isCopy, Long(slot, at + 32), bytes, directory));
            at = RoundUp(bytes.End, 8);
        }

        return records;
    }

    private static int Int(byte[] bytes, int offset) => BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(offset));

    private static long Long(byte[] bytes, int offset) => BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(offset));

    private static int RoundUp(int value, int unit) => (value + unit - 1) / unit * unit;

    private sealed record Batch(long Number, int Epoch, int OldestEpoch, Extent Bytes, List<LogRecord> Records);
}
