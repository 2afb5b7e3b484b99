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
        if (spec.Action is not (BulkAction.Run or BulkAction.Redrive or BulkAction.Replay) || spec.ExpectedCount == 0)
        {
            return null;
        }

        if (!spec.Filter.Route.IsEmpty)
        {
            return stopped.OfJobsDueNow(spec.Filter.Route);
        }

        var routes = stopped.ListStoppable(spec.Filter.Database).Found
            .FindAll(route => stopped.OfJobsDueNow(route) is not null);
        var isSure = routes.Count <= RoutesMax;
        foreach (var route in routes.Take(RoutesMax))
        {
            var query = new VNodeQuery(QueryKind.Count, spec.Filter with { Route = route });
            var parts = await search.CountAsync(query, CountTimeMax, enough: 1);
            if (parts.Any(static part => part.Counts.Sum() > 0))
            {
                return stopped.OfJobsDueNow(route);
            }

            isSure &= parts.All(static part => part.IsExact);
        }

        return isSure ? null : "Some of these jobs may have to wait, because routes are paused or closed.";
    }
}
