namespace TimeMachine.Core.Jobs;

/// <summary>Selects the rows that a merge may drop: those below the floors. Reads and commands already ignore them, so
/// it does not matter when they go. It is immutable, so a merge can use it on another thread.</summary>
/// <param name="FinishedFloor">The floor of delivered, cancelled and expired jobs.</param>
/// <param name="DeadFloor">The floor of dead and unknown jobs.</param>
public readonly record struct PurgeFilter(UnixMs FinishedFloor, UnixMs DeadFloor)
{
    /// <summary>Returns whether a row may be dropped. Rows of other spaces or unknown formats never may.</summary>
    public bool IsBelowFloor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var isJob = key is [RowSpace.Jobs or RowSpace.Index, ..];
        return isJob
            ? JobRow.TryReadEnd(value, out var state, out var at) && IsOver(state, at)
            : FinishedBuckets.IsBelow(key, this);
    }

    internal bool IsOver(JobState state, UnixMs finishedAt) =>
        !JobRow.IsLive(state) && finishedAt < (JobRow.IsKept(state) ? DeadFloor : FinishedFloor);
}
