namespace TimeMachine.Core.Replication;

/// <summary>A row as read by a scan.</summary>
public readonly record struct StoredRow(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)
{
    /// <summary>Whether this is the tombstone of a deleted row. It has no value.</summary>
    public bool IsDeleted { get; init; }
}

/// <summary>The rows of one replica: bytes in ordinal key order. Reads see every earlier write.</summary>
public interface IRowStore
{
    /// <summary>The approximate memory of rows that no checkpoint has begun to write, in bytes; 0 if rows are never
    /// written to disk.</summary>
    public long FreshBytes { get; }

    /// <summary>Whether rows arrive faster than the store can merge them, so that new work must wait.</summary>
    public bool IsBehind => false;

    /// <summary>A number that keeps changing while a checkpoint or merge makes progress; null while none runs.
    /// </summary>
    public long? WriteProgress => null;

    /// <summary>Null while all rows are in memory.</summary>
    public IRowCache? Cache => null;

    /// <summary>Finds a row. The returned bytes never change.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value);

    /// <summary>Writes a row; key and value are copied.</summary>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    public void Delete(ReadOnlySpan<byte> key);

    /// <summary>Appends up to <paramref name="rowsMax"/> rows of a key range to a list, in key order. They may include
    /// tombstones, because skipping those could take unbounded time.</summary>
    public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into);

    /// <summary>Like <see cref="Scan"/>, for rows that may be large. The store may stop after any row, to limit the
    /// memory that it allocates.</summary>
    /// <returns>Whether the range may have further rows.</returns>
    public bool ScanPage(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        var countBefore = into.Count;
        Scan(from, toExclusive, rowsMax, into);
        return into.Count - countBefore == rowsMax;
    }
}
