using System.Buffers.Binary;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A range of bytes in a file.</summary>
internal readonly record struct Extent(string Path, int Start, int End)
{
    public int Length => End - Start;

    public ReadOnlySpan<byte> In(byte[] file) => file.AsSpan(Start..End);
}

/// <summary>A record of the log.</summary>
internal sealed record LogRecord(GroupId Group, bool IsEntry, bool IsCopy, long Index, Extent Bytes)
{
    public const int HeaderBytes = 56;

    public Extent Header => Bytes with { End = Bytes.Start + HeaderBytes };
}

/// <summary>A batch of the log: a header, records, and a directory of their sizes and groups.</summary>
internal sealed record LogBatchMap(long Number, int Epoch, int OldestEpoch, Extent Bytes, List<LogRecord> Records)
{
    public const int HeaderBytes = 64;

    public Extent Header => Bytes with { End = Bytes.Start + HeaderBytes };

    public Extent Directory => Bytes with { Start = Bytes.End - (8 * (Records.Count + 1)) };
}

/// <summary>Shows where the records of an intact log are. It follows docs/formats/node-log.md, and shares no code with
/// the product.</summary>
internal sealed class LogMap
{
    public const int SectorBytes = 512;

    public LogMap(TrialDisk disk)
    {
        var all = disk.Files(disk.LogDirectory)
            .Where(static path => Path.GetExtension(path) == ".log")
            .SelectMany(path => ReadBatches(path, disk[path].Content))
            .OrderBy(static batch => batch.Number)
            .ToList();
        Batches = all.FindAll(batch => batch.Epoch >= all[^1].OldestEpoch);
        Records = [.. Batches.SelectMany(static batch => batch.Records)];
    }

    /// <summary>The batches of the segments in use, in the order in which they were written.</summary>
    public List<LogBatchMap> Batches { get; }

    /// <summary>Their records, in the same order.</summary>
    public List<LogRecord> Records { get; }

    private static IEnumerable<LogBatchMap> ReadBatches(string path, byte[] slot)
    {
        var epoch = Int(slot, 16);
        var at = SectorBytes;
        while (at < slot.Length && slot.AsSpan(at + 1).StartsWith("TMB"u8) && Int(slot, at + 4) == epoch)
        {
            var bytes = new Extent(path, at, at + Int(slot, at + 28));
            var records = ReadRecords(slot, bytes);
            yield return new LogBatchMap(Long(slot, at + 16), epoch, Int(slot, at + 52), bytes, records);
            at = RoundUp(bytes.End, SectorBytes);
        }
    }

    private static List<LogRecord> ReadRecords(byte[] slot, Extent batch)
    {
        var count = Int(slot, batch.Start + 32);
        var records = new List<LogRecord>();
        for (var at = batch.Start + LogBatchMap.HeaderBytes; records.Count < count;)
        {
            var bytes = new Extent(batch.Path, at, at + LogRecord.HeaderBytes + Int(slot, at + 8));
            var group = new GroupId(Int(slot, at + 16));
            var isEntry = slot[at + 20] == 1;
            var isCopy = slot[at + 22] == 1;
            records.Add(new LogRecord(group, isEntry, isCopy, Long(slot, at + 32), bytes));
            at = RoundUp(bytes.End, 8);
        }

        return records;
    }

    private static int Int(byte[] bytes, int offset) => BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(offset));

    private static long Long(byte[] bytes, int offset) => BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(offset));

    private static int RoundUp(int value, int unit) => (value + unit - 1) / unit * unit;
}
