using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Finds the notifications and alerts that have lost their route, after that route was deleted.</summary>
internal sealed class RouteWarnings(ISystemGroup systemGroup, IVNodes vnodes, TimeProvider time)
{
    private const int PageItems = 1_000;

    /// <summary>No index leads from a route to its alerts, so the search of the schedules needs a limit.</summary>
    private const int PagesMax = 20;

    private static readonly TimeSpan SearchTimeMax = TimeSpan.FromSeconds(2);

    public async Task<string?> OfDeletedAsync(RouteKey route)
    {
        var ofAlerts = OfAlertsAsync(route);
        var ofDeadJobs = await systemGroup.RoutesAsync() is { } routes ? OfDeadJobs(route, routes) : null;
        return TimingWarnings.Join(ofDeadJobs, await ofAlerts);
    }

    private static string? OfDeadJobs(RouteKey deleted, RouteTable routes)
    {
        var from = RouteKey.Of(deleted.Database, RoutesGrain.FirstId);
        while (routes.ListFrom(from, PageItems) is [var first, ..] page && first.Key.Database == deleted.Database)
        {
            if (page.FirstOrDefault(route => route.OnDead == deleted) is { } user)
            {
                return $"The route {user.Key.Id} names this route in on_dead. Its notifications become dead until "
                    + "you change that, or create this route again.";
            }

            if (page.Count < PageItems)
            {
                break;
            }

            from = page[^1].Key;
        }

        return null;
    }

    /// <summary>Names no schedule, because the caller may not be allowed to read them.</summary>
    private async Task<string?> OfAlertsAsync(RouteKey deleted)
    {
        const string Remedy = "Such alerts become dead until you change alert.route, or create this route again. "
            + "The list of schedules shows a warning for each.";

        var begun = time.GetTimestamp();
        var cursor = new ListCursor(0, default);
        for (var count = 0; count < PagesMax && time.GetElapsedTime(begun) < SearchTimeMax; count++)
        {
            var call = new ListSchedules { Range = new ListRange(deleted.Database, "") { After = cursor.After } };
            var page = await new JobLister(vnodes).ReadAsync(call, PageItems, cursor.VNode);
            if (page.Items.Any(view => view.Row.Definition.Alert?.Route == deleted))
            {
                return $"A schedule sends its alerts to this route. {Remedy}";
            }

            if (page.Code != ErrorCode.None)
            {
                break;
            }

            if (page.Next is null)
            {
                return null;
            }

            cursor = page.Next;
        }

        return $"Not all schedules could be checked, so one may send its alerts to this route. {Remedy}";
    }
}
