using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Routing;
using TimeMachine.Core.Timetables;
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
    private readonly Router _router;
    private readonly RouterOutput _output = new();
    private readonly ScheduleRow?[] _known = new ScheduleRow?[ScheduleCount];
    private readonly Dictionary<ulong, int> _open = [];
    private readonly ulong _process;
    private ulong _sequence;
    private int _chosen;
    private long _nextUs = 3_000_000;

    /// <summary>Makes the client of a run.</summary>
    public SimScheduler(SimRun run, ClusterPlan plan)
    {
        (_run, _draws) = (run, run.World.Draws.Schedules);
        (_definitions, _process) = (new ScheduleDraws(_draws), _draws.Next());
        (Plan, Leaders) = (plan, new LeaderCache(plan.Target));
        _router = new Router(new RouterOptions(), Leaders, _draws.Next());
    }

    /// <summary>The client's machine.</summary>
    public SimHost Host { get; set; } = null!;

    private ClusterPlan Plan { get; }

    private LeaderCache Leaders { get; }

    private UnixMs Now => new(SimClock.EpochMs + ((_run.World.NowUs + _run.World.CommonClock.OffsetUs) / 1_000));

    /// <inheritdoc/>
    public void Start(in ProcessStart start) => Step();

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        var answer = (ClientAnswer)message.Attachment!;
        _router.OnAnswer(answer.Call.TryId, new RouterAnswer(answer.Answer, answer.Leader), Host.Clock.Mono);
        Step();
    }

    /// <inheritdoc/>
    public void OnTimer()
    {
        if (_run.World.NowUs >= _nextUs)
        {
            Leaders.OnMap(Plan.Target);
            var key = KeyOf(_chosen);
            foreach (var command in Draw(key, _known[_chosen]))
            {
                _open[++_sequence] = _chosen;
                var request =
                    (command with { Key = key, RequestId = RequestId.Drawn(_process, _sequence) }).ToRequest();
                _run.World.Trace($"scheduler asks {command.Kind} {key}: {request.RequestId}");
                _router.Submit(request, Host.Clock.Mono, _sequence);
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
        (null, _) or (_, < 4) => [new PutSchedule { Definition = _definitions.Next(row?.Definition) }],
        (_, 4) => [new RunSchedule()],
        (_, 5 or 6) => Backfill(BackfillSchedule.For(key, row, TimelineOf(row), NextRange(), countMax: 4)),
        (_, 7) => [new DeleteSchedule()],
        ({ State: ScheduleState.Paused }, _) or (_, 8) => [new ResumeSchedule()],
        _ => [new PauseSchedule()],
    };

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
        _output.Clear();
        _router.Advance(Host.Clock.Mono, _output);
        foreach (var send in _output.Sends)
        {
            var call = new ClientCall(Host.Address, 0, send.TryId, send.Group, send.Request);
            _run.Network.Send(Host, send.Node.Value, SimNode.CallLane, [], call);
        }

        foreach (var result in _output.Results)
        {
            var answer = result.Answer;
            var isBackfill = answer.IsOk && answer.View is null && (answer.IsNew || answer.Version == default);
            if (_open.Remove(result.Token, out var number) && !isBackfill
                && answer.Code is ErrorCode.None or ErrorCode.ScheduleNotFound)
            {
                _known[number] = answer.View is { } view ? ScheduleRow.Decode(view.Row) : null;
            }
        }

        var deadline = _router.NextDeadline;
        var routerUs = deadline == MonoMs.Never ? long.MaxValue : Host.Clock.TrueUsAt(deadline);
        Host.SetTimerUs(Math.Min(Math.Max(routerUs, _run.World.NowUs), _nextUs));
    }
}
