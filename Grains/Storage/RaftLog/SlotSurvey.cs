using TimeMachine.Core.Encoding;
using TimeMachine.Core.Log;

namespace TimeMachine.Storage.RaftLog;

/// <summary>The result of reading one slot offline: its batches and its damage.</summary>
internal sealed class SlotSurvey(int slot, ReadOnlyMemory<byte> bytes)
{
    private readonly List<LogFinding> _findings = [];

    public int Slot { get; } = slot;

    public int Length { get; } = bytes.Length;

    /// <summary>The segment's header; null if it is missing or invalid.</summary>
    public SegmentFrame? Header { get; } = LogFrames.SegmentAt(bytes.Span);

    /// <summary>The segment's epoch, from its header or else from its newest batch; 0 if unknown.</summary>
    public uint Epoch { get; private set; }

    /// <summary>The log's id, from the same source as the epoch; 0 if unknown.</summary>
    public ulong LogId { get; private set; }

    /// <summary>The number of batches of this epoch.</summary>
    public int Batches { get; private set; }

    /// <summary>The offset at which the last batch of this epoch ends, in bytes.</summary>
    public int BytesUsed { get; private set; }

    /// <summary>The highest "oldest epoch" in its batches.</summary>
    public uint OldestEpoch { get; private set; }

    public bool IsEmpty { get; } = !bytes.Span.ContainsAnyExcept((byte)0);

    public IReadOnlyList<LogFinding> Findings => _findings;

    private ReadOnlySpan<byte> Bytes => bytes.Span;

    /// <summary>Finds the epoch and counts the batches.</summary>
    public void Look()
    {
        var newest = default(BatchFrame);
        for (var at = LogFormat.BlockBytes; at < Length; at += LogFormat.BlockBytes)
        {
            if (LogFrames.BatchAt(Bytes[at..]) is { } batch && batch.Slot == Slot && batch.Epoch > newest.Epoch)
            {
                newest = batch;
            }
        }

        Epoch = Header?.Epoch ?? newest.Epoch;
        LogId = Header?.LogId ?? newest.LogId;
        for (var at = LogFormat.BlockBytes; at < Length;)
        {
            if (OwnBatchAt(at) is not { } batch)
            {
                at += LogFormat.BlockBytes;
                continue;
            }

            Batches++;
            OldestEpoch = Math.Max(OldestEpoch, batch.OldestEpoch);
            at += LogFormat.RoundToBlock(batch.Bytes);
            BytesUsed = at;
        }
    }

    /// <summary>Checks every byte up to <paramref name="end"/>, the offset at which the segment ends according to the
    /// next segment or to recovery. <paramref name="segmentBytes"/> is the expected file size.</summary>
    public void Check(int end, int segmentBytes)
    {
        if (Length < segmentBytes)
        {
            Find(Length, null, $"the file is cut: {Length} of {segmentBytes} bytes");
        }

        if (Header is null)
        {
            Find(0, null, "the segment's header does not verify");
        }

        RequireZeros(LogFormat.SegmentHeaderBytes, LogFormat.BlockBytes, null, "behind the segment's header");
        var bound = Math.Min(end, Length);
        for (var at = LogFormat.BlockBytes; at < bound;)
        {
            at = OwnBatchAt(at) is { } batch ? CheckBatch(at, batch) : FindHole(at, bound);
        }
    }

    private BatchFrame? OwnBatchAt(int at) =>
        LogFrames.BatchAt(Bytes[at..]) is { } batch && batch.Epoch == Epoch && batch.Slot == Slot ? batch : null;

    // After a damaged batch header, the search continues at the next valid one.
    private int FindHole(int at, int bound)
    {
        Find(at, null, "no batch header verifies here");
        var next = at;
        do
        {
            next += LogFormat.BlockBytes;
        }
        while (next < bound && OwnBatchAt(next) is null);
        NameRecords(at + LogFormat.BatchHeaderBytes, Math.Min(next, Length));
        return next;
    }

    // Valid records after a damaged batch header still show which groups are affected.
    private void NameRecords(int at, int end)
    {
        while (at < end && LogFrames.RecordAt(Bytes[at..end], Epoch) is { } record)
        {
            CheckPayload(at, record);
            at += LogFormat.RecordHeaderBytes + LogFormat.RoundToEight(record.PayloadLength);
        }
    }

    private int CheckBatch(int begin, in BatchFrame batch)
    {
        var directoryAt = begin + batch.Bytes - (int)LogFrames.DirectoryBytes(batch.RecordCount);
        var directory = Bytes[directoryAt..];
        var hasDirectory = LogFrames.IsDirectory(directory, batch.RecordCount, Epoch);
        if (!hasDirectory)
        {
            Find(directoryAt, null, $"the directory of batch {batch.Number} does not verify");
        }

        var at = begin + LogFormat.BatchHeaderBytes;
        for (var number = 0; number < batch.RecordCount; number++)
        {
            var entry = hasDirectory ? LogFrames.DirectoryEntry(directory, number) : default;
            if (LogFrames.RecordAt(Bytes[at..directoryAt], Epoch) is { } record)
            {
                CheckPayload(at, record);
                at += LogFormat.RecordHeaderBytes + LogFormat.RoundToEight(record.PayloadLength);
                continue;
            }

            Find(at, hasDirectory ? entry.Group : null, "a record's header does not verify");
            if (!hasDirectory)
            {
                break;
            }

            at += LogFormat.RecordHeaderBytes + LogFormat.RoundToEight(entry.PayloadLength);
        }

        var end = begin + LogFormat.RoundToBlock(batch.Bytes);
        RequireZeros(begin + batch.Bytes, end, null, $"behind batch {batch.Number}");
        return end;
    }

    private void CheckPayload(int at, in RecordFrame record)
    {
        var payloadAt = at + LogFormat.RecordHeaderBytes;
        if (Crc32C.Of(Bytes.Slice(payloadAt, record.PayloadLength), Epoch) != record.PayloadCrc)
        {
            Find(at, record.Group, "the content of a record does not match its checksum");
        }

        var end = payloadAt + LogFormat.RoundToEight(record.PayloadLength);
        RequireZeros(payloadAt + record.PayloadLength, end, record.Group, "behind a record");
    }

    private void RequireZeros(int from, int to, int? group, string where)
    {
        var (begin, end) = (Math.Min(from, Length), Math.Min(to, Length));
        var at = Bytes[begin..end].IndexOfAnyExcept((byte)0);
        if (at >= 0)
        {
            Find(begin + at, group, $"the padding {where} is not zero");
        }
    }

    private void Find(int offset, int? group, string what) => _findings.Add(new LogFinding(Slot, offset, group, what));
}
