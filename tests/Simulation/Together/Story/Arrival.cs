using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Simulation.Together;

/// <summary>A webhook that a recipient has read, or a job that a worker has received.</summary>
internal sealed record Arrival(ShopRoute Route, string Id, long Version, int Number, long Fence, string Meta)
{
    /// <summary>From the arrival to the response.</summary>
    public Period During { get; init; }

    /// <summary>The response. A recipient has only those for done, retry and dead.</summary>
    public WorkOutcome Outcome { get; init; }

    public bool HasBegun => Outcome != WorkOutcome.Release;

    public bool IsFinal => Outcome is WorkOutcome.Done or WorkOutcome.Dead;

    public bool IsFailure => Outcome is WorkOutcome.Retry or WorkOutcome.Dead;

    /// <summary>Whether it is a notification or an alert.</summary>
    public bool IsNotice => IsIdOfNotice(Id);

    public static bool IsIdOfNotice(string id) => id.Contains("}@dead-", StringComparison.Ordinal);

    public override string ToString() => $"attempt {Number} of {Id} version {Version} ({During}, {Outcome})";
}
