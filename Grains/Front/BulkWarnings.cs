using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Finds a paused or closed route among the jobs that a bulk operation is about to make due.</summary>
internal sealed class BulkWarnings(VNodeSearch search, StoppedRoutes stopped)
{
    /// <summary>Each route takes a count in all vnodes.</summary>
    private const int RoutesMax = 8;

    private static readonly TimeSpan CountTimeMax = TimeSpan.FromMilliseconds(250);

    /// <summary>It must run before the operation, which changes the states of its jobs.</summary>
    public async Task<string?> OfStartAsync(OperationSpec spec)
    {
        if (spec.ExpectedCount == 0 || FindMadeDue(spec) is not { } filter)
        {
            return null;
        }

        if (!filter.Route.IsEmpty && filter == spec.Filter)
        {
            return stopped.OfJobsDueNow(filter.Route);
        }

        var candidates = filter.Route.IsEmpty ? stopped.ListStoppable(filter.Database).Found : [filter.Route];
        var routes = candidates.FindAll(route => stopped.OfJobsDueNow(route) is not null);
        var isSure = routes.Count <= RoutesMax;
        foreach (var route in routes.Take(RoutesMax))
        {
            var query = new VNodeQuery(QueryKind.Count, filter with { Route = route });
            var parts = await search.CountAsync(query, CountTimeMax, enough: 1);
            if (parts.Any(static part => part.Counts.Sum() > 0))
            {
                return stopped.OfJobsDueNow(route);
            }

            isSure &= parts.All(static part => part.IsExact);
        }

        return isSure ? null : "Some of these jobs may have to wait, because routes are paused or closed.";
    }

    /// <summary>Selects the jobs that an operation makes due now; null if there are none.</summary>
    private static JobFilter? FindMadeDue(OperationSpec spec)
    {
        if (spec.Action != BulkAction.Move)
        {
            return spec.Action is BulkAction.Run or BulkAction.Redrive or BulkAction.Replay ? spec.Filter : null;
        }

        var due = spec.Filter.Due with { To = UnixMs.Min(spec.Filter.Due.To, spec.CreatedAt - spec.ByMs + 1) };
        return spec.ByMs < 0 && due.From < due.To ? spec.Filter with { Due = due } : null;
    }
}
