using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Nodes;

/// <summary>A client that creates and changes a few schedules while the faults last. It aims many changes at the moment
/// when a job has been created but is not due yet.</summary>
public sealed class SimScheduler : ISimProcess
{
    private const int ScheduleCount = 3;
    private const int AimMsMax = 8_000;
    private readonly SimRun _run;
    private readonly Draws _draws;
    private readonly ScheduleDraws _definitions;
    private readonly SimRouter _router;
    private readonly RouteHistory _routes;
    private readonly ScheduleRow?[] _known = new ScheduleRow?[ScheduleCount];
    private readonly Dictionary<ulong, int> _open = [];
    private readonly ulong _process;
    private ulong _sequence;
    private int _chosen;
    private long _nextUs = 3_000_000;

    /// <summary>Makes the client of a run.</summary>
    public SimScheduler(SimRun run, ClusterPlan plan, RouteHistory routes)
    {
        _routes = routes;
        (_run, _draws) = (run, run.World.Draws.Schedules);
        _definitions = new ScheduleDraws(_draws, HasAlerts(run.World.Seed) ? run.World.Draws.Alerts : null);
        _process = _draws.Next();
        _router = new SimRouter(run, plan, _draws.Next());
    }

    /// <summary>Alerts change a whole run, so most seeds have none.</summary>
    internal static bool HasAlerts(ulong seed) => seed % 3 == 2;

    /// <summary>The client's machine.</summary>
    public SimHost Host { get; set; } = null!;

    private UnixMs Now => new(SimClock.EpochMs + ((_run.World.NowUs + _run.World.CommonClock.OffsetUs) / 1_000));

    /// <inheritdoc/>
    public void Start(in ProcessStart start) => Step();

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(Host, message);
        Step();
    }

    /// <inheritdoc/>
    public void OnTimer()
    {
        if (_run.World.NowUs >= _nextUs)
        {
            var key = KeyOf(_chosen);
            foreach (var command in Draw(key, _known[_chosen]))
            {
                _open[++_sequence] = _chosen;
                var id = RequestId.Drawn(_process, _sequence);
                var request = new ChangeSchedule { Key = key, RequestId = id, Command = command };
                _run.World.Trace($"scheduler asks {command.Kind} {key}: {request.RequestId}");
                _router.Submit(Host, request, _sequence);
            }

            _chosen = _draws.Index(ScheduleCount);
            _nextUs = _run.World.NowUs + (1_000 * WaitMs());
            _nextUs = _nextUs < _run.Swarm.FaultsEndUs ? _nextUs : long.MaxValue;
        }

        Step();
    }

    private static JobKey KeyOf(int number) => JobKey.Of(JobPlan.Database, JobPlan.Collection, $"schedule-{number}");

    private static Timeline TimelineOf(ScheduleRow row) =>
        Timeline.Of(row.Definition.Timetable, SimZones.Old, row.CreatedAt)!;

    private List<ScheduleCommand> Draw(JobKey key, ScheduleRow? row) => (row, _draws.Below(12)) switch
    {
        (null, _) or (_, < 4) => [new PutSchedule { Definition = NextDefinition(row) }],
        (_, 4) => [new RunSchedule { IfIdle = _sequence % 3 == 0 }],
        (_, 5 or 6) => Backfill(BackfillSchedule.For(key, row, TimelineOf(row), NextRange(), countMax: 4)),
        (_, 7) => [new DeleteSchedule()],
        ({ State: ScheduleState.Paused }, _) or (_, 8) => [new ResumeSchedule()],
        _ => [new PauseSchedule()],
    };

    /// <summary>This client bypasses the front, which refuses an alert whose route does not exist yet.</summary>
    private ScheduleDefinition NextDefinition(ScheduleRow? row)
    {
        var next = _definitions.Next(row?.Definition, Now);
        return next.Alert is { } alert && !_routes.WasCreated($"{alert.Route}") ? next with { Alert = null } : next;
    }

    /// <summary>A leader refuses a run if the cluster's level is too low for it.</summary>
    private List<ScheduleCommand> Backfill(List<BackfillSchedule> times) =>
        times.Count > 0 && _draws.Chance(1, 2) ? [BackfillSchedule.Join([.. times])] : [.. times];

    private TimeRange NextRange() => new(Now - _draws.Between(1_000, 90_000), Now);

    private long WaitMs()
    {
        var waitMs = _draws.Between(1_000, 9_000);
        if (_known[_chosen] is not { } row || _draws.Chance(1, 3))
        {
            return waitMs;
        }

        var from = Now + (waitMs - row.Definition.DelayMsOf(KeyOf(_chosen)));
        var aheadMs = TimelineOf(row).Next(new TimetableCursor(from))?.Time - from;
        var earlyMs = _draws.Between(-20, _draws.Chance(1, 2) ? 60 : ScheduleRow.LeadMs + 20);
        return aheadMs <= AimMsMax ? waitMs + aheadMs.Value - earlyMs : waitMs;
    }

    private void Step()
    {
        foreach (var result in _router.Advance(Host))
        {
            var answer = result.Answer;
            var isBackfill = answer.IsOk && answer.Body is null && (answer.IsNew || answer.Version == default);
            if (_open.Remove(result.Token, out var number) && !isBackfill
                && answer.Code is ErrorCode.None or ErrorCode.ScheduleNotFound)
            {
                _known[number] = (answer.Body as ScheduleView)?.Row;
            }
        }

        _router.SetTimer(Host, _nextUs);
    }
}
