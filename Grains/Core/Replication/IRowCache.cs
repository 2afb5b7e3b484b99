namespace TimeMachine.Core.Replication;

/// <summary>Tells which reads of an <see cref="IRowStore"/> would wait for the disk, and lets other threads do that
/// waiting. It never changes the result of a read.</summary>
public interface IRowCache
{
    /// <summary>Returns whether a lookup needs no disk, whether or not the row exists. For a row that was not loaded,
    /// it may return false without searching the cache.</summary>
    public bool Has(ReadOnlySpan<byte> key, out bool exists);

    /// <summary>Like <see cref="Has"/>, but returns the value. It is empty if the row does not exist.</summary>
    public bool TryPeek(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value);

    /// <summary>Returns whether <see cref="IRowStore.ScanPage"/> needs no disk.</summary>
    public bool HasPage(byte[] from, byte[] toExclusive, int rowsMax);

    /// <summary>Reads a row into the cache. Any thread may call this, even after the store was closed.</summary>
    /// <returns>The value on disk, which may be outdated. It is empty if it is large or does not exist.</returns>
    public ReadOnlyMemory<byte> Load(byte[] key);

    /// <summary>Like <see cref="Load"/>, for the rows of a page.</summary>
    public void LoadPage(byte[] from, byte[] toExclusive, int rowsMax);
}
