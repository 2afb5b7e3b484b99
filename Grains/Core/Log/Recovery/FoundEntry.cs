namespace TimeMachine.Core.Log;

/// <summary>An entry whose record has a valid header. The default stands for a lost entry.</summary>
internal readonly record struct FoundEntry
{
    public Term Term { get; init; }

    public EntrySpot Spot { get; init; }

    public byte Kind { get; init; }

    /// <summary>Whether the payload is intact.</summary>
    public bool IsGood { get; init; }

    /// <summary>The number of gaps in the group's records before this one.</summary>
    public ushort GapCount { get; init; }

    public bool IsLost => Spot.Epoch == 0;

    public LogPosition Order => new(Spot.Epoch, Spot.Offset);
}
