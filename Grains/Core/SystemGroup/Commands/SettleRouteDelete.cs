using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Ends the delete of a route. It carries the request id of the mark, and its answer replaces the one that is
/// remembered for that request.</summary>
public abstract record SettleRouteDelete : SystemCommand
{
    public RouteKey Key { get; init; }

    /// <summary>The revision of the mark. Null is possible in the format, and matches no mark.</summary>
    public CommandNumber? Mark { get; init; }

    /// <summary>The unfinished jobs that the vnodes counted; 0 if a vnode did not respond.</summary>
    public long UnfinishedCount { get; init; }

    internal override bool ContinuesRequest => true;

    internal sealed override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        var present = system.FindRoute(Key);
        return IsMarked(present) ? Settle(system, present!, number) : SettledBefore(system, present);
    }

    internal bool IsMarked(Route? present) => present is { IsDeleting: true } && present.Revision == Mark;

    private protected abstract JobAnswer Settle(SystemStateMachine system, Route marked, CommandNumber number);

    /// <summary>Handles a delete that a forced delete or another leader settled first. A route that is missing or was
    /// created again counts as deleted. If the same route still exists, the reason for the refusal is no longer
    /// known.</summary>
    private JobAnswer SettledBefore(SystemStateMachine system, Route? present)
    {
        if (system.Requests.TryRepeat(RequestId, out var earlier) && !earlier.IsDeletePending)
        {
            return earlier;
        }

        return present is null || present.Created > Mark
            ? new JobAnswer(ErrorCode.None, system.Routes.Revision)
            : new JobAnswer(ErrorCode.Unavailable, present.Revision);
    }
}
