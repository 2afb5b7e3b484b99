using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Hours;

/// <summary>A client that reads forecasts and lists overdue schedules. It checks only the form of the results. Its
/// purpose is to put these reads under the rules for each turn of a node.</summary>
internal sealed class ForecastClient(SimRun run, ClusterPlan plan) : ISimProcess
{
    private static readonly Counter Sampled = Counter.Reach("forecasts from a sample");
    private readonly Draws _draws = run.World.Draws.Hours;
    private readonly SimRouter _router = new(run, plan, run.World.Draws.Hours.Next());
    private readonly Dictionary<ulong, ForecastQuery> _queries = [];
    private ulong _sequence;
    private long _nextUs;

    public SimHost Host { get; set; } = null!;

    public void Start(in ProcessStart start) => OnTimer();

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(Host, message);
        OnTimer();
    }

    public void OnTimer()
    {
        if (run.World.NowUs >= _nextUs)
        {
            _nextUs = run.World.NowUs + _draws.Between(1_000_000, 8_000_000);
            Ask(GroupId.Of(new VNodeId(_draws.Index(plan.Target.VNodeCount))));
        }

        _router.Advance(Host).ForEach(result => Check(result.Token, result.Answer));
        _router.SetTimer(Host, _nextUs);
    }

    private static bool Fits(IReadOnlyList<IReadOnlyList<DueRun>> routes, ForecastQuery query) =>
        routes.Count == query.Routes.Count + 1
        && routes.SelectMany(static runs => runs).All(due => due.Last < query.To);

    private void Ask(GroupId group)
    {
        var query = DrawQuery();
        _queries.Add(++_sequence, query);
        _router.Submit(Host, group, new ForecastVNode(query), _sequence);

        var range = new ListRange(JobPlan.Database, "");
        var list = new ListSchedules { Range = range, IsOverdueOnly = true, FindsSuccess = _draws.Chance(1, 2) };
        _router.Submit(Host, group, list, ++_sequence);
    }

    private ForecastQuery DrawQuery()
    {
        var windowMs = _draws.Between(1_000, _draws.Chance(1, 4) ? 86_400_000 : 600_000);
        var isSmall = _draws.Chance(1, 3);
        return new ForecastQuery
        {
            Database = JobPlan.Database,
            From = new UnixMs(SimClock.EpochMs + ((run.World.NowUs + run.World.CommonClock.OffsetUs) / 1_000)),
            WindowMs = windowMs,
            StepMs = windowMs / _draws.Between(1, 96),
            Routes = [RouteKey.Of(JobPlan.Database, _draws.Pick(RouteCatalog.All).Plan.Route)],
            JobsMax = isSmall ? 1 : ForecastQuery.RowsMax,
            SchedulesMax = isSmall ? 1 : ForecastQuery.RowsMax,
        };
    }

    private void Check(ulong token, JobAnswer answer)
    {
        if (_queries.Remove(token, out var query) && answer.Body is VNodeForecast forecast)
        {
            run.World.Count(Sampled, forecast.IsExact ? 0 : 1);
            if (!Fits(forecast.Stored, query) || !Fits(forecast.Coming, query))
            {
                run.World.Violate("forecast", "a forecast has other routes or later times than its query");
            }
        }

        if (answer.Body is ListPage<ScheduleView> page && page.Items.Any(static view => !view.Row.Watch.IsOverdue))
        {
            run.World.Violate("overdue-list", "the list of overdue schedules has one that is not overdue");
        }
    }
}
