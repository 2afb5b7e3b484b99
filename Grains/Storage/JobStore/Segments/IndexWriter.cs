using TimeMachine.Core.Encoding;

namespace TimeMachine.Storage.JobStore;

/// <summary>Writes the <see cref="SegmentIndex"/> of rows that arrive in key order.</summary>
/// <remarks>Format: docs/formats/job-store.md.</remarks>
internal sealed class IndexWriter(PageFile file, int dataBlockBytes, int leafRowsMax) : IDisposable
{
    /// <summary>A lookup searches the runs of a leaf one by one.</summary>
    private const int LeafRunsMax = 48;

    private readonly BlockWriter _blocks = new(file, BlockCache.SlotBytes);
    private readonly ByteWriter _root = new();
    private readonly ByteWriter _leaf = new();
    private readonly ByteWriter _sizes = new();
    private readonly ByteWriter _lastKey = new();
    private long _rowCount;
    private long _dataBytes;
    private long _runAt;
    private int _leafRowCount;
    private int _leafRunCount;

    public void Add(ReadOnlySpan<byte> key, int valueBytes)
    {
        var end = _dataBytes + key.Length + valueBytes;
        var isInBlockOfRun = (end - 1) / dataBlockBytes == _runAt / dataBlockBytes;
        if (_rowCount == 0 || !isInBlockOfRun || _leafRowCount == leafRowsMax)
        {
            BeginRun(key);
        }

        _sizes.VarInt(key.Length);
        _sizes.VarInt(valueBytes);
        _lastKey.Clear();
        _lastKey.Raw(key);
        _dataBytes = end;
        _rowCount++;
        _leafRowCount++;
    }

    /// <summary>Writes the root, and syncs the file.</summary>
    public void Finish(long segment)
    {
        if (_rowCount > 0)
        {
            EndRun();
            EndLeaf();
        }

        _root.U8(SegmentIndex.Version);
        _root.I64(segment);
        _root.I64(_rowCount);
        _root.I64(_dataBytes);
        _root.I64(_blocks.Length);
        _blocks.Append(_root.Written);
        _blocks.Finish();
    }

    public void Dispose() => _blocks.Dispose();

    private void BeginRun(ReadOnlySpan<byte> key)
    {
        // The shortest prefix that is greater than the previous key separates the runs.
        ReadOnlySpan<byte> separator = [];
        if (_rowCount > 0)
        {
            separator = key[..(key.CommonPrefixLength(_lastKey.Written) + 1)];
            EndRun();
        }

        if (_leafRowCount == leafRowsMax || _leafRunCount == LeafRunsMax)
        {
            EndLeaf();
        }

        if (_leafRunCount == 0)
        {
            _root.Bytes(separator);
            _leaf.VarI64(_dataBytes);
        }

        _leaf.Bytes(separator);
        _leafRunCount++;
        _runAt = _dataBytes;
    }

    private void EndRun()
    {
        _leaf.VarInt((int)(_dataBytes - _runAt));
        _leaf.Bytes(_sizes.Written);
        _sizes.Clear();
    }

    private void EndLeaf()
    {
        _root.VarI64(_blocks.Length);
        _root.VarInt(_leaf.Length);
        _blocks.Append(_leaf.Written);
        _leaf.Clear();
        _leafRowCount = 0;
        _leafRunCount = 0;
    }
}
