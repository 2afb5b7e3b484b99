using TimeMachine.Core.Encoding;

namespace TimeMachine.Storage.JobStore;

/// <summary>Reads the rows of one segment through its index. A move returns false at the end, and if it needs a disk
/// that it may not read.</summary>
internal sealed class SegmentCursor(Segment segment, DiskAccess access) : IDisposable
{
    /// <summary>A scan reads as far ahead as it has come, up to this size.</summary>
    private const int AheadBytesMax = 48 * 1_024;

    private readonly PooledBytes _leaf = new();

    /// <summary>The present run. Of a single large row, it has only the key.</summary>
    private readonly PooledBytes _run = new();

    private int _leafNumber;

    // Positions in the leaf.
    private int _nextSizes;
    private int _nextRun;

    // Positions in the segment's data.
    private long _firstAt;
    private long _runEnd;

    private int _keyInRun;
    private int _keyBytes;
    private bool _isLookup;

    /// <summary>Whether a step has failed because a block is not in the cache.</summary>
    public bool HasMissed { get; private set; }

    public ReadOnlySpan<byte> Key => _run.Span.Slice(_keyInRun, _keyBytes);

    /// <summary>The size of the row's checksum and value; 0 for a tombstone.</summary>
    public int StoredBytes { get; private set; }

    /// <summary>The position of the present run in the segment's data.</summary>
    public long RunAt { get; private set; }

    /// <summary>Moves to the row with a key. It reads at most one leaf and one run.</summary>
    public bool Find(ReadOnlySpan<byte> key)
    {
        _isLookup = true;
        return SeekRun(key) && SeekInRun(key) && Key.SequenceEqual(key);
    }

    /// <summary>Moves to the first row at or after a key.</summary>
    public bool Seek(ReadOnlySpan<byte> key) => SeekRun(key) && (SeekInRun(key) || Next());

    public bool Next() => NextInRun() || ((_nextRun < _leaf.Length || ReadLeaf(_leafNumber + 1)) && ReadRun());

    /// <summary>Moves to the next row, unless that begins another run.</summary>
    public bool NextInRun()
    {
        if (_nextSizes == _nextRun)
        {
            return false;
        }

        ReadSizes();
        return true;
    }

    /// <summary>Copies the row's checksum and value. With an empty span, it only brings them into the cache.</summary>
    public void ReadStored(Span<byte> into)
    {
        var inRun = _keyInRun + _keyBytes;
        if (inRun + StoredBytes <= _run.Length)
        {
            _run.Span.Slice(inRun, into.Length).CopyTo(into);
            return;
        }

        HasMissed = !segment.Data.TryRead(RunAt + inRun, StoredBytes, into, access);
    }

    public void Dispose()
    {
        _leaf.Dispose();
        _run.Dispose();
    }

    private bool SeekRun(ReadOnlySpan<byte> key)
    {
        if (!ReadLeaf(segment.Index.FindLeaf(key)))
        {
            return false;
        }

        var runs = new ByteReader(_leaf.Span);
        var at = runs.VarI64();
        var entry = runs.Position;
        while (runs.Remaining > 0 && runs.Bytes().SequenceCompareTo(key) <= 0)
        {
            _nextRun = entry;
            _runEnd = at;
            at += runs.VarInt();
            runs.Bytes();
            entry = runs.Position;
        }

        _firstAt = _runEnd;
        return ReadRun();
    }

    private bool SeekInRun(ReadOnlySpan<byte> key)
    {
        while (Key.SequenceCompareTo(key) < 0)
        {
            if (!NextInRun())
            {
                return false;
            }
        }

        return true;
    }

    private bool ReadLeaf(int number)
    {
        if (number == segment.Index.LeafCount)
        {
            return false;
        }

        HasMissed = !segment.Index.TryReadLeaf(number, _leaf, access);
        if (HasMissed)
        {
            return false;
        }

        var reader = new ByteReader(_leaf.Span);
        _runEnd = reader.VarI64();
        _nextRun = reader.Position;
        _leafNumber = number;
        return true;
    }

    /// <summary>Moves to the first row of the next run.</summary>
    private bool ReadRun()
    {
        var entry = new ByteReader(_leaf.Span[_nextRun..]);
        entry.Bytes();
        var runBytes = entry.VarInt();
        var sizesBytes = entry.Bytes().Length;
        _nextRun += entry.Position;
        _nextSizes = _nextRun - sizesBytes;
        RunAt = _runEnd;
        _runEnd += runBytes;
        ReadSizes();
        _keyInRun = 0;

        var length = runBytes > segment.Data.Blocks.BlockBytes ? _keyBytes : runBytes;
        var aheadBytes = _isLookup ? runBytes - length : (int)Math.Min(RunAt - _firstAt, AheadBytesMax);
        HasMissed = !segment.Data.TryRead(RunAt, length, _run.Resize(length), access, aheadBytes);
        return !HasMissed;
    }

    private void ReadSizes()
    {
        var sizes = new ByteReader(_leaf.Span[_nextSizes..]);
        _keyInRun += _keyBytes + StoredBytes;
        _keyBytes = sizes.VarInt();
        StoredBytes = sizes.VarInt();
        _nextSizes += sizes.Position;
    }
}
