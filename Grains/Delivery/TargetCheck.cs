using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Delivery;

/// <summary>The result of checking a route's URL before the route is stored.</summary>
public sealed record TargetCheck
{
    /// <summary>The reason why the URL is refused; null if it is accepted.</summary>
    public ErrorReply? Error { get; init; }

    /// <summary>The reason why deliveries would fail now although the URL may be correct; null if none.</summary>
    public string? Warning { get; init; }
}
