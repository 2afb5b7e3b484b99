namespace TimeMachine.Core.Jobs.Forecasts;

/// <summary>Jobs whose due times are taken as evenly spread, from the first one to the last one.</summary>
public readonly record struct DueRun(UnixMs First, UnixMs Last, long Count)
{
    /// <summary>Returns the due time of a job, by its index from 0.</summary>
    internal UnixMs TimeOf(long index) =>
        Count == 1 ? First : First + (long)((Int128)(Last - First) * index / (Count - 1));

    /// <summary>Returns how many jobs are due before a time that is after the first one.</summary>
    internal long CountBefore(UnixMs time) => Count == 1 || Last < time
        ? Count
        : (long)((((Int128)(time - First) * (Count - 1)) - 1) / (Last - First)) + 1;

    internal DueRun Join(DueRun other) =>
        new(First < other.First ? First : other.First, Last > other.Last ? Last : other.Last, Count + other.Count);
}
