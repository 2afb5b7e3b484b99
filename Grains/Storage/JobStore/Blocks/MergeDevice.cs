using TimeMachine.Storage.Files;
using ZoneTree.Segments.Block;
using ZoneTree.Segments.RandomAccess;

namespace TimeMachine.Storage.JobStore;

/// <summary>A segment's file, as ZoneTree's merges write and read it. Between merges it has no descriptor and no
/// buffer. Not thread-safe.</summary>
internal sealed class MergeDevice(TreeFiles files, long segment, string category) : IRandomAccessDevice
{
    private const int ReadBytes = 112 * 1_024;

    /// <summary>The window is never used for a longer value.</summary>
    private const int WindowBytesMax = 2 << 20;

    private readonly PooledBytes _window = new();
    private BlockWriter? _writer;
    private BlockFile? _reader;
    private long _windowAt;

    public long SegmentId => segment;

    public bool Writable => _writer is not null;

    public long Length { get; private set; }

    public int ReadBufferCount => _reader is null ? 0 : 1;

    public void Create(int blockBytes) =>
        _writer = new BlockWriter(files.OpenPages(segment, category, FileOpening.Create), blockBytes);

    public void ReadLength()
    {
        using var file = files.OpenBlocks(segment, category);
        Length = file.Length;
    }

    public long AppendBytesReturnPosition(Memory<byte> bytes)
    {
        _writer!.Append(bytes.Span);
        Length += bytes.Length;
        return Length - bytes.Length;
    }

    public void SealDevice()
    {
        _writer!.Finish();
        Close();
    }

    /// <summary>The result is valid until the next call. ZoneTree's serializer copies it at once.</summary>
    public Memory<byte> GetBytes(long offset, int length, SingleBlockPin? blockPin = null)
    {
        if (length == 0)
        {
            return default;
        }

        if (length > WindowBytesMax)
        {
            return ReadLarge(offset, length);
        }

        if (offset < _windowAt || offset + length > _windowAt + _window.Length)
        {
            // If the read fails, the window must not count as that of the old position.
            _windowAt = long.MaxValue;
            _reader ??= files.OpenBlocks(segment, category);
            _windowAt = _reader.ReadBlocks(offset, Math.Max(length, ReadBytes), _window);
        }

        return _window.Memory.Slice((int)(offset - _windowAt), length);
    }

    public int ReleaseInactiveCachedBuffers(long ticks)
    {
        var count = ReadBufferCount;
        _reader?.Dispose();
        _reader = null;
        _window.Dispose();
        return count;
    }

    public void Close()
    {
        _writer?.Dispose();
        _writer = null;
        ReleaseInactiveCachedBuffers(long.MaxValue);
    }

    /// <summary>The file stays until a commit has made it unnecessary.</summary>
    public void Delete() => Close();

    public void Dispose() => Close();

    public void ClearContent() => throw new NotSupportedException("ZoneTree clears only its catalogue.");

    /// <summary>Reads a value without the window. In an older store, each segment can have a meta row of many
    /// megabytes. A merge holds all of them at once, so copies in the windows would double its memory.</summary>
    private Memory<byte> ReadLarge(long offset, int length)
    {
        // A buffer of this size belongs to no pool.
        var buffer = new PooledBytes();
        _reader ??= files.OpenBlocks(segment, category);
        var bufferAt = _reader.ReadBlocks(offset, length, buffer);
        return buffer.Memory.Slice((int)(offset - bufferAt), length);
    }
}
