namespace TimeMachine.Storage.JobStore;

/// <summary>Reads a <see cref="BlockFile"/> through the node's cache. Thread-safe.</summary>
/// <remarks>The blocks of a file with a higher <paramref name="credit"/> stay in the cache for longer.</remarks>
internal sealed class CachedFile(BlockFile file, StoreResources shared, byte credit) : IDisposable
{
    private const int SlotBytes = BlockCache.SlotBytes;

    /// <summary>Identifies the file in the caches. The number is never reused while the node runs.</summary>
    public long Number { get; } = shared.NextFileNumber();

    /// <summary>How often the disk was read. Concurrent reads may count as one.</summary>
    public long ReadCount { get; private set; }

    public BlockFile Blocks => file;

    /// <summary>Makes sure that a range is in the cache, and copies it.</summary>
    /// <param name="offset">The start of the range.</param>
    /// <param name="length">Its size.</param>
    /// <param name="into">Has that size, or is empty if the caller needs no copy.</param>
    /// <param name="access">Whether the disk may be read.</param>
    /// <param name="aheadBytes">How many of the following bytes a read of the disk includes.</param>
    /// <returns>False if the disk is needed, and may not be read.</returns>
    public bool TryRead(long offset, int length, Span<byte> into, DiskAccess access, int aheadBytes = 0)
    {
        for (var end = offset + length; offset < end;)
        {
            var inSlot = (int)(offset % file.BlockBytes % SlotBytes);
            var count = (int)Math.Min(end - offset, RestOfSlot(offset));
            var part = into[..Math.Min(count, into.Length)];
            if (!shared.Blocks.TryCopy(new(Number, offset - inSlot), inSlot, part, credit))
            {
                return TryLoad(offset, (int)(end - offset) + aheadBytes, into, access);
            }

            into = into[part.Length..];
            offset += count;
        }

        return true;
    }

    public void Dispose() => file.Dispose();

    private bool TryLoad(long offset, int length, Span<byte> into, DiskAccess access)
    {
        if (access == DiskAccess.None)
        {
            return false;
        }

        ReadCount++;
        shared.CountRead(access);
        using var blocks = new PooledBytes();
        var begin = file.ReadBlocks(offset, length, blocks);
        blocks.Span.Slice((int)(offset - begin), into.Length).CopyTo(into);
        for (var at = 0; at < blocks.Length;)
        {
            var count = Math.Min(blocks.Length - at, RestOfSlot(begin + at));
            shared.Blocks.Add(new(Number, begin + at), blocks.Span.Slice(at, count));
            at += count;
        }

        return true;
    }

    /// <summary>Each block begins a slot, even if its size is no multiple of a slot's.</summary>
    private int RestOfSlot(long offset)
    {
        var inBlock = (int)(offset % file.BlockBytes);
        return Math.Min(SlotBytes - (inBlock % SlotBytes), file.BlockBytes - inBlock);
    }
}
