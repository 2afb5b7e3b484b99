namespace TimeMachine.Grains.Hosting;

/// <summary>A node's readiness, metrics and keys at one moment.</summary>
internal sealed record NodeSample
{
    /// <summary>The wall clock may drift by this much between two samples that show the same, in ms.</summary>
    private const int DriftMsMax = 1_000;

    /// <summary>Why the node is not ready; empty if it is.</summary>
    public string NotReady { get; init; } = "";

    public NodeFigures Figures { get; init; } = new();

    /// <summary>Null if the keys were never confirmed.</summary>
    public KeyCopy? Keys { get; init; }

    public CommandNumber RouteRevision { get; init; }

    /// <summary>The wall clock minus the monotonic clock, in ms.</summary>
    public long WallOffsetMs { get; init; }

    /// <summary>Whether the node is ready, and has no late job, no held route and no event to log.</summary>
    public bool IsCalm => NotReady.Length == 0
        && Figures.Late is { ByRoute.Count: 0, DelayMs: 0 }
        && Figures is { AllHeld: [], ScheduleEvents: [], Undelivered.Count: 0, LevelMissing: 0 };

    /// <summary>Returns whether both samples are calm, show the same for each route and database, and have no step of
    /// the clock between them.</summary>
    public bool Repeats(NodeSample earlier) => IsCalm
        && earlier.IsCalm
        && RouteRevision == earlier.RouteRevision
        && Math.Abs(WallOffsetMs - earlier.WallOffsetMs) <= DriftMsMax
        && Figures.Pending.SequenceEqual(earlier.Figures.Pending)
        && Figures.Leases.SequenceEqual(earlier.Figures.Leases);
}
