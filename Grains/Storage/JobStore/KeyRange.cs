namespace TimeMachine.Storage.JobStore;

/// <summary>A range of row keys. A null <paramref name="ToExclusive"/> means that it has no end.</summary>
internal readonly record struct KeyRange(byte[] From, byte[]? ToExclusive)
{
    public static KeyRange All => new([], null);

    public bool EndsAfter(ReadOnlySpan<byte> key) => ToExclusive is null || key.SequenceCompareTo(ToExclusive) < 0;

    public bool Contains(ReadOnlySpan<byte> key) => EndsAfter(key) && key.SequenceCompareTo(From) >= 0;
}
