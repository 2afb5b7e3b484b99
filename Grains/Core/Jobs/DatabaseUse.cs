namespace TimeMachine.Core.Jobs;

/// <summary>A database's unfinished jobs, and the bytes of all its jobs, including readable finished ones.</summary>
public readonly record struct DatabaseUse(long Jobs, long Bytes)
{
    public static DatabaseUse operator +(DatabaseUse left, DatabaseUse right) =>
        new(left.Jobs + right.Jobs, left.Bytes + right.Bytes);

    public static DatabaseUse operator -(DatabaseUse left, DatabaseUse right) =>
        new(left.Jobs - right.Jobs, left.Bytes - right.Bytes);
}
