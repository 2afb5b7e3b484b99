namespace TimeMachine.Core.Log;

/// <summary>A sealed batch to be written to disk. The object and its buffers are reused after the sync.</summary>
public sealed class LogBatch
{
    private readonly List<LogOperation> _operations = new(2);
    private byte[] _buffer = new byte[4 * LogFormat.BlockBytes];
    private byte[]? _headerBlock;

    internal LogBatch()
    {
    }

    /// <summary>One more than the number of the previous batch.</summary>
    public long Number { get; internal set; }

    /// <summary>The writes, in order. One sync of <see cref="Slot"/> then makes the batch durable.</summary>
    public IReadOnlyList<LogOperation> Operations => _operations;

    /// <summary>The slot that all the writes go to: a batch never spans segments.</summary>
    public int Slot { get; internal set; }

    /// <summary>The number of records; 0 for an idle marker.</summary>
    public int RecordCount { get; private set; }

    /// <summary>The size in its segment, including padding.</summary>
    public int PaddedBytes => SizeWith(RecordCount, Length);

    /// <summary>The size of the header and the records so far, in bytes.</summary>
    internal int Length { get; private set; } = LogFormat.BatchHeaderBytes;

    /// <summary>False if the batch is an idle marker, or has only a roll call.</summary>
    internal bool HasNews { get; set; }

    internal LogPosition End { get; set; }

    /// <summary>Segments below this epoch are free once the batch is synced.</summary>
    public uint OldestEpoch { get; internal set; }

    /// <summary>The epoch of the segment that the batch is written to.</summary>
    public uint Epoch => End.Epoch;

    internal Span<byte> Bytes => _buffer;

    internal void Clear()
    {
        _operations.Clear();
        RecordCount = 0;
        HasNews = false;
        Length = LogFormat.BatchHeaderBytes;
    }

    internal int PaddedBytesWith(int payloadLength) =>
        SizeWith(RecordCount + 1, Length + LogFormat.RecordHeaderBytes + LogFormat.RoundToEight(payloadLength));

    internal void Add(in RecordHeader header, ReadOnlySpan<byte> payload)
    {
        EnsureCapacity(PaddedBytesWith(payload.Length));
        var record = _buffer.AsSpan(Length, header.PaddedBytes);
        header.Write(record);
        payload.CopyTo(record[LogFormat.RecordHeaderBytes..]);
        record[(LogFormat.RecordHeaderBytes + payload.Length)..].Clear();
        Length += record.Length;
        RecordCount++;
    }

    /// <summary>Adds the write of the batch. Its directory and header must be complete.</summary>
    internal void AddWrite(int offset) =>
        _operations.Add(new LogOperation(LogOperationKind.Write, Slot, offset, _buffer.AsMemory(0, PaddedBytes)));

    /// <summary>Adds the write of the segment header, which must come first.</summary>
    internal void AddSegmentHeader(in SegmentHeader header)
    {
        _headerBlock ??= new byte[LogFormat.BlockBytes];
        header.Write(_headerBlock);
        _operations.Add(new LogOperation(LogOperationKind.Write, Slot, 0, _headerBlock));
    }

    internal void EnsureCapacity(int bytes)
    {
        if (_buffer.Length < bytes)
        {
            Array.Resize(ref _buffer, Math.Max(bytes, _buffer.Length * 2));
        }
    }

    private static int SizeWith(int recordCount, int length) =>
        LogFormat.RoundToBlock(length + (int)BatchDirectory.BytesFor(recordCount));
}
