using TimeMachine.Core.Encoding;
using ZoneTree.Compression;
using ZoneTree.Options;

namespace TimeMachine.Storage.JobStore;

/// <summary>Reads a finished file of compressed blocks, in ZoneTree's format. Many threads may read at once.</summary>
/// <remarks>Format: docs/formats/job-store.md.</remarks>
internal sealed class BlockFile : IDisposable
{
    public const int HeadBytes = sizeof(int) + sizeof(byte);

    private const int EndBytes = sizeof(int) + sizeof(long);
    private const int EntryBytes = sizeof(long) + sizeof(int) + sizeof(int);
    private const int EntriesPerRead = 8_192;

    /// <summary>Positions count from the first of this many blocks, so four bytes are enough for each.</summary>
    private const int GroupBlocks = 256;

    private readonly PageFile _file;
    private readonly CompressionMethod _method;
    private readonly long[] _groupPositions;
    private readonly uint[] _positions;

    private BlockFile(PageFile file)
    {
        _file = file;
        file.FixLength();
        using var buffer = new PooledBytes();
        var head = ReadRaw(0, HeadBytes, buffer);
        BlockBytes = (int)head.U32();
        _method = (CompressionMethod)head.U8();

        // No checksum is wrong in a file that was cut between two pages.
        var endAt = Math.Max(0, file.Length - EndBytes);
        var end = ReadRaw(endAt, EndBytes, buffer);
        var count = end.U32();
        var tableAt = end.I64();
        if (tableAt < HeadBytes || tableAt != endAt - ((long)count * EntryBytes))
        {
            throw LostEnd();
        }

        _groupPositions = new long[(count / GroupBlocks) + 1];
        _positions = new uint[count + 1];
        ReadTable(tableAt, buffer);
    }

    /// <summary>The size of each block but the last, before compression.</summary>
    public int BlockBytes { get; }

    /// <summary>The size of the content before compression.</summary>
    public long Length { get; private set; }

    /// <summary>The memory that the positions of the blocks take.</summary>
    public long TableBytes => (long)_positions.Length * sizeof(uint);

    /// <summary>Takes over a file, and closes it after an error.</summary>
    /// <exception cref="StoreDamagedException">The file does not end with the table of its blocks.</exception>
    public static BlockFile Open(PageFile file)
    {
        try
        {
            return new BlockFile(file);
        }
        catch (Exception)
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Decompresses all blocks that overlap a range, with one read of the disk.</summary>
    /// <returns>The offset of the first block.</returns>
    public long ReadBlocks(long offset, int length, PooledBytes into)
    {
        var first = (int)(offset / BlockBytes);
        var last = (int)((Math.Min(offset + length, Length) - 1) / BlockBytes);
        var begin = (long)first * BlockBytes;
        into.Resize((int)(Math.Min((last + 1L) * BlockBytes, Length) - begin));

        using var compressed = new PooledBytes();
        ReadRaw(PositionOf(first), (int)(PositionOf(last + 1) - PositionOf(first)), compressed);
        var source = compressed.Memory;
        var target = into.Memory;
        for (var block = first; block <= last; block++)
        {
            var sourceBytes = (int)(PositionOf(block + 1) - PositionOf(block));
            var targetBytes = Math.Min(BlockBytes, target.Length);
            Decompress(source[..sourceBytes], target[..targetBytes]);
            source = source[sourceBytes..];
            target = target[targetBytes..];
        }

        return begin;
    }

    public void Dispose() => _file.Dispose();

    private void Decompress(Memory<byte> source, Memory<byte> target)
    {
        try
        {
            DataCompression.DecompressInto(_method, source, target);
        }
        catch (Exception error) when (error is InvalidDataException or ArgumentException)
        {
            // In a file without a seed of its own, a page of another file has a valid checksum.
            throw new StoreDamagedException($"a block of '{_file.Path}' is not what was written", error);
        }
    }

    private void ReadTable(long tableAt, PooledBytes buffer)
    {
        var count = _positions.Length - 1;
        var entries = default(ByteReader);
        for (var block = 0; block < count; block++)
        {
            if (entries.AtEnd)
            {
                var bytes = Math.Min(EntriesPerRead, count - block) * EntryBytes;
                entries = ReadRaw(tableAt + ((long)block * EntryBytes), bytes, buffer);
            }

            SetPosition(block, entries.I64());

            // The compressed size follows from the next position.
            entries.U32();
            Length += entries.U32();
        }

        SetPosition(count, tableAt);
    }

    private void SetPosition(int block, long position)
    {
        if (block % GroupBlocks == 0)
        {
            _groupPositions[block / GroupBlocks] = position;
        }

        _positions[block] = checked((uint)(position - _groupPositions[block / GroupBlocks]));
    }

    private long PositionOf(int block) => _groupPositions[block / GroupBlocks] + _positions[block];

    private ByteReader ReadRaw(long position, int length, PooledBytes into) =>
        _file.Read(position, into.Resize(length)) == length ? new ByteReader(into.Span) : throw LostEnd();

    private StoreDamagedException LostEnd() => new($"the end of '{_file.Path}' is lost or damaged");
}
