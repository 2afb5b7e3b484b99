namespace TimeMachine.Storage.JobStore;

/// <summary>The result of a search for a key.</summary>
/// <param name="StoredBytes">The size of the row's checksum and value; 0 for a tombstone, -1 for no row.</param>
/// <param name="Stored">Those bytes; empty if they were not copied.</param>
internal readonly record struct FoundRow(int StoredBytes, Memory<byte> Stored)
{
    public static FoundRow Absent => new(-1, default);

    /// <summary>Whether there is neither a row nor a tombstone, so that older segments must be searched.</summary>
    public bool IsAbsent => StoredBytes < 0;

    public bool Exists => StoredBytes > 0;

    /// <summary>The row's own checksum is not verified, so this value may only decide what is fetched.</summary>
    public ReadOnlyMemory<byte> Value => Stored[Math.Min(RowTree.CrcBytes, Stored.Length)..];
}
