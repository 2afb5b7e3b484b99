using TimeMachine.Core.Encoding;
using ZoneTree.Compression;
using ZoneTree.Options;

namespace TimeMachine.Storage.JobStore;

/// <summary>Writes a new <see cref="BlockFile"/>, in whole pages, so that no page is read back.</summary>
internal sealed class BlockWriter : IDisposable
{
    private const CompressionMethod Method = CompressionMethod.LZ4;
    private const int WriteBytes = 8 * PageFile.ContentBytes;

    /// <summary>A large file is synced in steps of this size. One long sync would delay the syncs of the log.</summary>
    private const long SyncBytes = 16 << 20;

    private readonly PageFile _file;
    private readonly byte[] _block;
    private readonly ByteWriter _unwritten = new();
    private readonly List<int> _compressedSizes = [];
    private long _writtenBytes;
    private long _syncedBytes;
    private int _filledBytes;

    public BlockWriter(PageFile file, int blockBytes)
    {
        _file = file;
        _block = new byte[blockBytes];
        _unwritten.U32((uint)blockBytes);
        _unwritten.U8((byte)Method);
    }

    /// <summary>The size of the content before compression.</summary>
    public long Length { get; private set; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Length += bytes.Length;
        while (!bytes.IsEmpty)
        {
            var count = Math.Min(bytes.Length, _block.Length - _filledBytes);
            bytes[..count].CopyTo(_block.AsSpan(_filledBytes));
            bytes = bytes[count..];
            _filledBytes += count;
            if (_filledBytes == _block.Length)
            {
                EndBlock();
            }
        }
    }

    /// <summary>Writes the table of blocks, and syncs the file.</summary>
    public void Finish()
    {
        if (_filledBytes > 0)
        {
            EndBlock();
        }

        long position = BlockFile.HeadBytes;
        foreach (var (block, size) in _compressedSizes.Index())
        {
            _unwritten.I64(position);
            _unwritten.U32((uint)size);
            _unwritten.U32((uint)Math.Min(_block.Length, Length - ((long)block * _block.Length)));
            position += size;
            WriteWholePages();
        }

        _unwritten.U32((uint)_compressedSizes.Count);
        _unwritten.I64(position);
        _file.Write(_writtenBytes, _unwritten.Written);
        _file.Sync();
    }

    public void Dispose() => _file.Dispose();

    private void EndBlock()
    {
        var compressed = DataCompression.Compress(Method, level: 0, _block.AsMemory(0, _filledBytes));
        _compressedSizes.Add(compressed.Length);
        _unwritten.Raw(compressed.Span);
        _filledBytes = 0;
        WriteWholePages();
    }

    private void WriteWholePages()
    {
        if (_unwritten.Length < WriteBytes)
        {
            return;
        }

        var restBytes = _unwritten.Length % PageFile.ContentBytes;
        _file.Write(_writtenBytes, _unwritten.Written[..^restBytes]);
        _writtenBytes += _unwritten.Length - restBytes;
        _unwritten.Written[^restBytes..].CopyTo(_unwritten.PatchAt(0, restBytes));
        _unwritten.Truncate(restBytes);
        if (_writtenBytes - _syncedBytes >= SyncBytes)
        {
            _file.Sync();
            _syncedBytes = _writtenBytes;
        }
    }
}
