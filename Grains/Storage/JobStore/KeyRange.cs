namespace TimeMachine.Storage.JobStore;

/// <summary>A range of row keys.</summary>
/// <param name="From">The first key.</param>
/// <param name="ToExclusive">The key to stop before; null if the range has no end.</param>
internal readonly record struct KeyRange(byte[] From, byte[]? ToExclusive)
{
    public static KeyRange All => new([], null);

    public bool EndsAfter(ReadOnlySpan<byte> key) => ToExclusive is null || key.SequenceCompareTo(ToExclusive) < 0;

    public bool Contains(ReadOnlySpan<byte> key) => EndsAfter(key) && key.SequenceCompareTo(From) >= 0;
}
