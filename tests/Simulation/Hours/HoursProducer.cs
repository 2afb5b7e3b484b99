using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Hours;

/// <summary>A client that edits the hours of one route, and creates its jobs. Its last edit comes after the faults.
/// </summary>
internal sealed class HoursProducer(SimRun run, ClusterPlan plan, SimObserver observer, Route route) : ISimProcess
{
    private const long AgainUs = 1_000_000;
    private const long QuietUs = 5_000_000;
    private readonly Draws _draws = run.World.Draws.Hours;
    private readonly HoursDraws _hours = new(run.World.Draws.Hours);
    private readonly SimRouter _router = new(run, plan, run.World.Draws.Hours.Next());
    private readonly ulong _process = run.World.Draws.Hours.Next();
    private readonly Dictionary<ulong, Action<JobAnswer>> _open = [];
    private CommandNumber _revision = SystemCommand.MustNotExist;
    private HoursModel? _inForce;
    private ulong _sequence;
    private long _editUs = 2_000_000;
    private long _createUs = long.MaxValue;

    public SimHost Host { get; set; } = null!;

    private long NowUs => run.World.NowUs;

    private long NowMs => SimClock.EpochMs + ((NowUs + run.World.CommonClock.OffsetUs) / 1_000);

    private HoursChecker Checker => observer.Jobs.Hours;

    public void Start(in ProcessStart start) => OnTimer();

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(Host, message);
        OnTimer();
    }

    public void OnTimer()
    {
        if (NowUs >= _createUs)
        {
            CreateJobs();
        }

        if (NowUs >= _editUs)
        {
            Edit();
        }

        foreach (var result in _router.Advance(Host))
        {
            _open.Remove(result.Token, out var then);
            then!(result.Answer);
        }

        _router.SetTimer(Host, Math.Min(_editUs, _createUs));
    }

    /// <summary>Each edit names the revision that it replaces, so a delayed one cannot undo a later one.</summary>
    private void Edit()
    {
        var lastUs = run.Swarm.FaultsEndUs + QuietUs;
        var isLast = NowUs >= lastUs;
        var hours = isLast ? HoursDraws.Last(NowMs) : _hours.Next(NowMs);
        var model = new HoursModel(hours);
        var put = new PutRoute
        {
            Route = route with { Hours = hours, TimeoutMs = Checker.Edits.Add(route.Key, model) },
            IfMatch = _revision,
            RequestId = RequestId.Drawn(_process, ++_sequence),
        };
        var handle = observer.Routes.PutInvoked(route.Key.ToString(), 0, 0, observer.Violations.NowUs);
        _editUs = long.MaxValue;
        _open.Add(_sequence, OnAnswer);
        _router.Submit(Host, GroupId.System, new SystemCall(put), _sequence);

        void OnAnswer(JobAnswer answer)
        {
            _revision = answer.IsOk || answer.Code == ErrorCode.VersionMismatch ? answer.Version : _revision;
            if (!answer.IsOk)
            {
                _editUs = NowUs + AgainUs;
                return;
            }

            observer.Routes.PutAnswered(route.Key.ToString(), handle, answer.Version, observer.Violations.NowUs);
            _inForce = model;
            _createUs = NowUs;
            _editUs = isLast ? long.MaxValue : Math.Min(lastUs, NowUs + _draws.Between(20_000_000, 180_000_000));
        }
    }

    private void CreateJobs()
    {
        if (NowUs >= run.Swarm.FaultsEndUs)
        {
            _createUs = long.MaxValue;
            return;
        }

        _createUs = NowUs + _draws.Between(4_000_000, 14_000_000);
        foreach (var dueMs in _hours.DueTimes(_inForce!, NowMs))
        {
            var request = new JobRequest
            {
                Kind = JobRequestKind.Create,
                Key = JobKey.Of(HoursPlan.Database, route.IsPull ? "pulled" : "sent", $"job-{++_sequence}"),
                RequestId = RequestId.Drawn(_process, _sequence),
                TriggerTime = new UnixMs(dueMs),
                Content = new JobContent { Route = route.Key, Meta = new[] { (byte)Work.Quick } },
            };
            _open.Add(_sequence, answer => Checker.Attempts.Answered(request.Key, answer));
            _router.Submit(Host, request, _sequence);
        }
    }
}
