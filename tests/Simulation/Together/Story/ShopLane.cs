using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>A lane of a shop, and the requests that have concerned its limits.</summary>
internal sealed class ShopLane(string key, Draws draws)
{
    private static readonly LaneSpec[] Limits =
        [new(), new(), new(), new() { GapMs = 300 }, new() { Concurrency = 2 }, new() { Concurrency = 4 }];

    /// <summary>In half of the lanes, all jobs name the same limits.</summary>
    private readonly LaneSpec[] _usual =
        draws.Chance(1, 2) ? [draws.Pick(Limits)] : [new(), draws.Pick(Limits), draws.Pick(Limits)];

    public string Key => key;

    public string IdPrefix => $"{{{key}}}job";

    public List<LimitChange> Changes { get; } = [];

    /// <summary>Whether an operator has set its limits.</summary>
    public bool IsFixed => Changes.FindLast(static change => change.Kind == LimitChangeKind.Fixed)?.Limits is not null;

    public LaneSpec DrawLimits() => draws.Pick(_usual) with { NamesLimits = true };

    public LaneSpec DrawFixedLimits() => draws.Pick(Limits) with { Key = key, NamesLimits = true };

    public void Note(LimitChangeKind kind, Period request, LaneSpec? limits = null) =>
        Changes.Add(new LimitChange(kind, request, limits));
}

/// <summary>A request that may have changed the limits of a lane.</summary>
internal sealed record LimitChange(LimitChangeKind Kind, Period Request, LaneSpec? Limits);

/// <summary>The effect of a request on the limits of a lane.</summary>
internal enum LimitChangeKind
{
    /// <summary>A job names them.</summary>
    Named,

    /// <summary>An operator sets them, or removes those that were set.</summary>
    Fixed,

    /// <summary>A job enters without naming them. They stay, unless the lane was empty and had forgotten them.
    /// </summary>
    Kept,
}
