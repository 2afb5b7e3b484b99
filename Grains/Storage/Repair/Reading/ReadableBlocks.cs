using TimeMachine.Core.Encoding;
using TimeMachine.Storage.JobStore;
using ZoneTree.Compression;
using ZoneTree.Options;

namespace TimeMachine.Storage.Repair;

/// <summary>Reads the intact blocks of a <see cref="BlockFile"/> that may have lost any of its pages.</summary>
/// <remarks>Format: docs/formats/job-store.md.</remarks>
internal sealed class ReadableBlocks : IDisposable
{
    private const int EndBytes = sizeof(int) + sizeof(long);
    private const int EntryBytes = sizeof(long) + sizeof(int) + sizeof(int);
    private const int BlockBytesMax = 4_096 * 1_024;

    /// <summary>The size of the largest header that LZ4 puts before a block.</summary>
    private const int PickleHeadBytes = 5;

    private readonly ReadablePages _pages;
    private readonly List<Block?> _blocks = [];
    private readonly int _blockBytes;
    private (int Number, byte[]? Content) _latest = (-1, null);

    public ReadableBlocks(TreeFiles tree, long segment, string category)
    {
        _pages = new ReadablePages(tree, segment, category);
        ReadTable();
        var head = new ByteReader(_pages.Read(0, BlockFile.HeadBytes));
        var statedBytes = (int)head.U32();
        _blockBytes = statedBytes is > 0 and <= BlockBytesMax ? statedBytes : _blocks.Max(block => block?.Bytes) ?? 0;
        FollowBlocks();
    }

    /// <summary>The size of the content before compression; null if the end of the table is lost.</summary>
    public long? Length { get; private set; }

    /// <returns>Null if the range touches a block that is lost.</returns>
    public byte[]? Read(long offset, int length)
    {
        if (_blockBytes == 0 || offset < 0 || length < 0 || offset + length > (long)_blocks.Count * _blockBytes)
        {
            return null;
        }

        var bytes = new byte[length];
        for (var done = 0; done < length;)
        {
            var within = (int)((offset + done) % _blockBytes);
            var content = ContentOf((int)((offset + done) / _blockBytes));
            if (content is null || content.Length <= within)
            {
                return null;
            }

            var count = Math.Min(length - done, content.Length - within);
            content.AsSpan(within, count).CopyTo(bytes.AsSpan(done));
            done += count;
        }

        return bytes;
    }

    public void Dispose() => _pages.Dispose();

    private void ReadTable()
    {
        var endAt = _pages.Length - EndBytes;
        var end = new ByteReader(_pages.Read(endAt, EndBytes));
        var count = end.U32();
        var tableAt = end.I64();
        if (end.Failed || tableAt < BlockFile.HeadBytes || tableAt != endAt - ((long)count * EntryBytes))
        {
            return;
        }

        for (var number = 0L; number < count; number++)
        {
            var entry = new ByteReader(_pages.Read(tableAt + (number * EntryBytes), EntryBytes));
            var block = new Block(entry.I64(), (int)entry.U32(), (int)entry.U32());
            _blocks.Add(entry.Failed ? null : block);
        }

        if (_blocks.TrueForAll(static block => block is not null))
        {
            Length = _blocks.Sum(static block => (long)block!.Bytes);
        }
    }

    /// <summary>Finds the blocks whose entries in the table are lost. Each begins where the previous one ends.
    /// </summary>
    private void FollowBlocks()
    {
        var hasTable = _blocks.Count > 0;
        long? position = BlockFile.HeadBytes;
        for (var number = 0; hasTable ? number < _blocks.Count : position is not null; number++)
        {
            if (!hasTable)
            {
                _blocks.Add(null);
            }

            _blocks[number] ??= position is { } at ? FullBlockAt(at) : null;
            position = _blocks[number]?.Position + _blocks[number]?.StoredBytes;
        }
    }

    /// <summary>LZ4 begins a block with the number of bytes that it has saved. The top bits of the first byte give the
    /// width of that number. Only the last block is not full, and it then fails to decompress.</summary>
    private Block? FullBlockAt(long position)
    {
        if (_pages.Read(position, PickleHeadBytes) is not { } head)
        {
            return null;
        }

        var width = head[0] >> 6 == 3 ? sizeof(int) : head[0] >> 6;
        var saved = new byte[sizeof(int)];
        head.AsSpan(1, width).CopyTo(saved);
        var savedBytes = new ByteReader(saved).U32();
        return savedBytes < _blockBytes ? new Block(position, 1 + width + _blockBytes - (int)savedBytes, _blockBytes)
            : null;
    }

    private byte[]? ContentOf(int number)
    {
        if (_latest.Number != number)
        {
            _latest = (number, _blocks[number] is { } block ? Decompress(block) : null);
        }

        return _latest.Content;
    }

    private byte[]? Decompress(Block block)
    {
        if (block.Bytes is < 0 or > BlockBytesMax || _pages.Read(block.Position, block.StoredBytes) is not { } stored)
        {
            return null;
        }

        try
        {
            var content = new byte[block.Bytes];
            DataCompression.DecompressInto(CompressionMethod.LZ4, stored, content);
            return content;
        }
        catch (Exception error) when (error is InvalidDataException or ArgumentException)
        {
            // The block has a page of another file, or is the last one of a file without its table.
            return null;
        }
    }

    private sealed record Block(long Position, int StoredBytes, int Bytes);
}
