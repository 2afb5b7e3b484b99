using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Forecasts;

/// <summary>Makes the forecast of a database from the due times in all vnodes.</summary>
internal sealed class Forecaster(string database, RouteTable table, int vnodeCount, UnixMs now)
{
    /// <summary>The vnodes read about this many stored jobs together, and extrapolate the others.</summary>
    private const int JobsMax = 100_000;

    private const int SchedulesMax = 20_000;

    /// <summary>However many vnodes there are, each reads this many jobs and schedules.</summary>
    private const int SampleMin = 100;

    /// <summary>The highest product of routes and steps. It bounds the messages and the response.</summary>
    private const int CellsMax = 20 * ForecastQuery.StepsMax;

    private const int RoutesPerPage = 1_000;

    /// <summary>Sorts before all ids. It is a control character, so it is not a valid id itself.</summary>
    private const string FirstId = "\u0001";

    public async Task<ForecastReply> RunAsync(ForecastSpec spec, VNodeSearch search)
    {
        var all = spec.Route is null ? ListRoutes() : FindRoute(spec.Route);
        if (spec.Route is not null && all.Count == 0)
        {
            return new ForecastReply { Error = Replies.NoRoute(database, spec.Route) };
        }

        var query = QueryOf(spec);
        var routes = Choose(all, Math.Min(ForecastQuery.RoutesMax, CellsMax / query.StepCount));
        query = query with { Routes = routes.ConvertAll(static route => route.Key) };
        var stored = new RouteSlots(query);
        var coming = new RouteSlots(query);
        var isExact = await search.ForecastAsync(query, stored, coming);
        var forecasts = routes.Select((route, index) => ForecastOf(query, route, stored[index], coming[index]));
        var counted = Enumerable.Range(0, spec.Route is null ? stored.Count : 1).ToList();
        return new ForecastReply
        {
            FromMs = now.Value,
            WindowMs = query.WindowMs,
            StepMs = query.StepMs,
            Total = CountsOf(
                query,
                counted.SelectMany(index => stored[index].ToList()),
                counted.SelectMany(index => coming[index].ToList())),
            Routes = [.. forecasts.OfType<RouteForecast>()],
            OmittedRouteCount = all.Count - routes.Count,
            IsExact = isExact,
        };
    }

    /// <summary>If there are too many routes, those that can delay their jobs go first.</summary>
    private static List<Route> Choose(List<Route> routes, int countMax) =>
    [
        .. routes.OrderByDescending(static route => route.RatePerSecond > 0 || route.HasHours || route.IsPaused)
            .Take(countMax)
            .OrderBy(static route => route.Key),
    ];

    private static ForecastCounts CountsOf(ForecastQuery query, IEnumerable<DueRun> stored, IEnumerable<DueRun> coming)
    {
        var overdueCount = 0L;
        var storedCounts = CountSteps(stored);
        var comingCounts = CountSteps(coming);
        return new ForecastCounts
        {
            OverdueCount = overdueCount,
            Stored = [.. storedCounts],
            Coming = [.. comingCounts],
        };

        long[] CountSteps(IEnumerable<DueRun> runs)
        {
            var counts = new long[query.StepCount];
            foreach (var run in runs)
            {
                if (run.First < query.From)
                {
                    overdueCount += run.Count;
                }
                else
                {
                    counts[(run.First - query.From) / query.StepMs] += run.Count;
                }
            }

            return counts;
        }
    }

    private ForecastQuery QueryOf(ForecastSpec spec) => new()
    {
        Database = database,
        From = now,
        WindowMs = ForecastRules.WindowMsOf(spec),
        StepMs = ForecastRules.StepMsOf(spec),
        JobsMax = Math.Clamp(JobsMax / vnodeCount, SampleMin, ForecastQuery.RowsMax),
        SchedulesMax = Math.Clamp(SchedulesMax / vnodeCount, SampleMin, SchedulesMax / 4),
    };

    /// <returns>Null if the route has no jobs.</returns>
    private RouteForecast? ForecastOf(ForecastQuery query, Route route, DueSlots stored, DueSlots coming)
    {
        var storedRuns = stored.ToList();
        var comingRuns = coming.ToList();
        if (storedRuns.Count + comingRuns.Count == 0)
        {
            return null;
        }

        var both = new DueSlots(query);
        storedRuns.ForEach(both.Add);
        comingRuns.ForEach(both.Add);
        var model = new RouteModel(route, table.OpeningTimesOf(route), now);
        both.ToList().ForEach(model.Add);
        return new RouteForecast
        {
            Id = route.Key.Id,
            Due = CountsOf(query, storedRuns, comingRuns),
            IsPaused = route.IsPaused,
            RatePerSecond = route.RatePerSecond > 0 ? route.RatePerSecond : null,
            Estimate = model.Estimate with { LeftOut = ForecastOmissions.Of(route, table.Databases.Of(database)) },
        };
    }

    private List<Route> FindRoute(string id) => table.TryGet(RouteKey.Of(database, id), out var route) ? [route] : [];

    private List<Route> ListRoutes()
    {
        var routes = new List<Route>();
        for (var from = RouteKey.Of(database, FirstId); ;)
        {
            var page = table.ListFrom(from, RoutesPerPage + 1);
            routes.AddRange(page.Take(RoutesPerPage).Where(route => route.Key.Database == database));
            if (page.Count <= RoutesPerPage || page[^1].Key.Database != database)
            {
                return routes;
            }

            from = page[^1].Key;
        }
    }
}
