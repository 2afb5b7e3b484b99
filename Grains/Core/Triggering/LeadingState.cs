using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The applied state of a new leader, right after the first entry of its term. It is read atomically between
/// two applies. All later entries arrive as effects.</summary>
/// <param name="Applied">The index of the last applied entry.</param>
/// <param name="DueFloor">No waiting job outside the backlogs is due before this time.</param>
/// <param name="OpenClaims">The claims that the leader inherits, ordered by number.</param>
/// <param name="RoutesWithBacklog">The routes that have a backlog, in order.</param>
public sealed record LeadingState(
    LogIndex Applied,
    UnixMs DueFloor,
    IReadOnlyList<ClaimView> OpenClaims,
    IReadOnlyList<RouteKey> RoutesWithBacklog)
{
    /// <summary>Whether the previous leader handed the group over. It will then report its open claims.</summary>
    public bool IsHandedOver { get; init; }

    /// <summary>The leader of the previous term, and its first claim; null if that is unknown.</summary>
    public (NodeId Node, CommandNumber FirstClaim)? Predecessor { get; init; }

    /// <inheritdoc cref="JobStateMachine.FloorsMovedAt"/>
    public UnixMs FloorsMovedAt { get; init; }

    /// <summary>Decides whether the floor of dead jobs may rise to a time. It reads the state when it is called.
    /// </summary>
    public Predicate<UnixMs> MayRaiseDeadFloor { get; init; } = static _ => true;

    /// <summary>Copies the values from the applied state.</summary>
    public static LeadingState Of(JobStateMachine reader) => new(
        reader.Applied, reader.DueFloor, [.. reader.OpenClaims], [.. reader.RoutesWithBacklog])
    {
        FloorsMovedAt = reader.FloorsMovedAt,
    };
}
