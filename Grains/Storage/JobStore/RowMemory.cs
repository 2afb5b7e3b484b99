namespace TimeMachine.Storage.JobStore;

/// <summary>
/// Allocates the bytes of new rows from large blocks. Separate objects for each key and value, all alive until the next
/// merge, would cost the garbage collector more time than the tree needs for the rows. A block is freed when no row in
/// it is referenced.
/// </summary>
internal sealed class RowMemory
{
    /// <summary>Small enough to stay out of the large object heap, which only a full collection frees.</summary>
    private const int BlockBytes = 32 * 1024;

    /// <summary>Larger rows get their own memory, because they would waste the rest of a block.</summary>
    private const int SharedBytesMax = BlockBytes / 16;

    private Memory<byte> _rest;

    /// <summary>Returns memory that is never reused. Its content is undefined.</summary>
    public Memory<byte> Take(int bytes)
    {
        if (bytes > SharedBytesMax)
        {
            return GC.AllocateUninitializedArray<byte>(bytes);
        }

        if (bytes > _rest.Length)
        {
            _rest = GC.AllocateUninitializedArray<byte>(BlockBytes);
        }

        var taken = _rest[..bytes];
        _rest = _rest[bytes..];
        return taken;
    }
}
