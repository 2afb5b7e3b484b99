using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Jobs of a backup that belong to one vnode. Format: docs/formats/backup.md.</summary>
internal sealed record RestoreBlock
{
    public const byte FormatVersion = 1;

    public const int JobsMax = 4_096;

    /// <summary>The log index from which the vnode counts new versions, if its own is lower.</summary>
    public required LogIndex NumbersFrom { get; init; }

    /// <summary>Whether jobs that were cancelled come back.</summary>
    public bool ReplacesCancelled { get; init; }

    public IReadOnlyList<(JobKey Key, JobRow Row)> Jobs { get; init; } = [];

    public byte[] Encode()
    {
        Invariant.Require(Jobs.Count <= JobsMax);
        var writer = new ByteWriter(4_096);
        writer.U8(FormatVersion);
        writer.VarI64(NumbersFrom.Value);
        writer.Bool(ReplacesCancelled);
        writer.VarInt(Jobs.Count);
        var rowWriter = new ByteWriter(1_024);
        foreach (var (key, row) in Jobs)
        {
            rowWriter.Clear();
            row.Write(rowWriter);
            writer.Bytes(key.Bytes);
            writer.Bytes(rowWriter.Written);
        }

        return writer.Written.ToArray();
    }

    /// <summary>Returns false if the block is malformed, of another version, or has an implausible job.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, out RestoreBlock block)
    {
        var reader = new ByteReader(bytes.Span);
        var isKnown = reader.U8() == FormatVersion;
        var from = new LogIndex(reader.VarI64());
        var replaces = reader.Bool();
        var jobs = new List<(JobKey Key, JobRow Row)>();
        for (var count = reader.VarInt(JobsMax); count > 0 && !reader.Failed; count--)
        {
            var key = reader.Key();
            var row = JobRow.Decode(reader.Slice(bytes, int.MaxValue));
            if (!reader.Failed && row is { IsPlausible: true } && row.Route.Database == key.Database)
            {
                jobs.Add((key, row));
            }
            else
            {
                reader.Fail();
            }
        }

        block = new RestoreBlock { NumbersFrom = from, ReplacesCancelled = replaces, Jobs = jobs };
        return isKnown && reader.AtEnd && from.Value is >= 0 and <= CommandNumber.IndexMax;
    }
}
