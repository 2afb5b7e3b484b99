using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Recipients;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.SlowDisks;

/// <summary>Creates a route, and then webhook jobs that are due a little later. Knows which have not arrived.</summary>
internal sealed class SteadyJobs : ISimProcess
{
    public const int DelayMs = 3_000;

    private static readonly Route Route = WebhookKinds.Hook("hook");
    private readonly World _world;
    private readonly RecipientPool _recipients;
    private readonly bool _isQuiet;
    private readonly Draws _draws;
    private readonly SimHost _host;
    private readonly SimRouter _router;
    private readonly Dictionary<ulong, Action<JobAnswer>> _open = [];
    private readonly Dictionary<string, long> _dueUs = [];
    private ulong _sequence;
    private int _sendCount;
    private long _nextUs = 2_000_000;

    public SteadyJobs(SimRun run, ClusterPlan plan, RecipientPool recipients, bool isQuiet, Draws draws)
    {
        _world = run.World;
        _recipients = recipients;
        _isQuiet = isQuiet;
        _draws = draws;
        _router = new SimRouter(run, plan, draws.Next());
        _host = run.AddOutsider(NodeSetup.FirstClient, this);
    }

    public bool HasRoute { get; private set; }

    public bool IsCreating { get; set; }

    /// <summary>The acknowledged jobs that have not arrived, and their times in true time.</summary>
    public IReadOnlyDictionary<string, long> Awaited => _dueUs;

    /// <summary>Removes the jobs that have arrived from <see cref="Awaited"/>, and returns their times.</summary>
    public List<long> TakeArrivals()
    {
        var times = new List<long>();
        for (; _sendCount < _recipients.Sends.Count; _sendCount++)
        {
            if (_dueUs.Remove(_recipients.Sends[_sendCount].Info.Key, out var dueUs))
            {
                times.Add(dueUs);
            }
        }

        return times;
    }

    public void Start(in ProcessStart start) => Step();

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(_host, message);
        Step();
    }

    public void OnTimer()
    {
        if (_world.NowUs >= _nextUs)
        {
            _nextUs = Act();
        }

        Step();
    }

    /// <returns>The time of the next action.</returns>
    private long Act()
    {
        if (!HasRoute)
        {
            var put = new PutRoute { Route = Route, RequestId = NextId() };
            _open.Add(_sequence, OnRouteCreated);
            _router.Submit(_host, GroupId.System, new SystemCall(put), _sequence);
            return long.MaxValue;
        }

        if (IsCreating)
        {
            Create();
        }

        return _world.NowUs + (_isQuiet ? _draws.Between(2_000_000, 4_000_000) : _draws.Between(10_000, 60_000));
    }

    private void Create()
    {
        var due = _host.Clock.Wall + DelayMs;
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            RequestId = NextId(),
            Key = JobKey.Of(Route.Key.Database, Route.Key.Id, $"{_sequence}"),
            TriggerTime = due,
            Content = new JobContent { Route = Route.Key, Meta = new byte[1] },
        };
        _open.Add(_sequence, answer => OnCreated(request.Key, (1_000 * due.Value) - NodeSetup.EpochUs, answer));
        _router.Submit(_host, request, _sequence);
    }

    /// <summary>A job that is acknowledged after its time may have arrived already.</summary>
    private void OnCreated(JobKey key, long dueUs, JobAnswer answer)
    {
        if (answer.IsOk && _world.NowUs < dueUs)
        {
            _world.Count(NodeCounters.Jobs);
            _dueUs.Add(key.ToString(), dueUs);
        }
    }

    private void OnRouteCreated(JobAnswer answer)
    {
        HasRoute = answer.IsOk;
        _nextUs = _world.NowUs + 50_000;
    }

    private RequestId NextId() => RequestId.Drawn(_world.Seed, ++_sequence);

    private void Step()
    {
        foreach (var result in _router.Advance(_host))
        {
            _open.Remove(result.Token, out var then);
            then!(result.Answer);
        }

        _router.SetTimer(_host, _nextUs);
    }
}
