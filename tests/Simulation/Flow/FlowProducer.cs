using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Routing;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Flow;

/// <summary>A client that sends the stories of <see cref="FlowDraws"/> without waiting for responses, and lists the
/// lanes. It sometimes pauses a route, so that lanes grow and their first jobs are in a backlog.</summary>
internal sealed class FlowProducer(SimRun run, ClusterPlan plan, FlowChecker checker) : ISimProcess
{
    private const long CalmBeforeEndUs = 25_000_000;
    private const long QuietUs = 20_000_000;
    private readonly Draws _draws = run.World.Draws.Flow;
    private readonly FlowDraws _stories = new(run.World.Draws.Flow);
    private readonly SimRouter _router = new(run, plan, run.World.Draws.Flow.Next());
    private readonly ulong _process = run.World.Draws.Flow.Next();
    private readonly PriorityQueue<Action, (long AtUs, long Order)> _planned = new();
    private readonly Dictionary<ulong, Action<JobAnswer>> _open = [];
    private ulong _sequence;
    private long _plannedCount;
    private bool _isPausing;

    public SimHost Host { get; set; } = null!;

    private long NowUs => run.World.NowUs;

    public void Start(in ProcessStart start)
    {
        // A cluster refuses the pull route until all its nodes know such routes. It refuses lanes in the same way.
        Plan(2_000_000, () => Insist(new PutRoute { Route = FlowPlan.Hooks }, then: TellStory));
        Plan(2_000_000, () => Insist(new PutRoute { Route = FlowPlan.Once }));
        Plan(2_000_000, () => Insist(new PutRoute { Route = FlowPlan.Narrow }));
        Plan(2_000_000, () => Insist(new PutRoute { Route = FlowPlan.Pull }));
        Plan(run.Swarm.EndUs - CalmBeforeEndUs, () => Insist(new PutRoute { Route = FlowPlan.Calm }, FillCalmLane));
        OnTimer();
    }

    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(Host, message);
        OnTimer();
    }

    public void OnTimer()
    {
        while (_planned.TryPeek(out _, out var next) && next.AtUs <= NowUs)
        {
            _planned.Dequeue()();
        }

        foreach (var result in _router.Advance(Host))
        {
            _open.Remove(result.Token, out var then);
            then!(result.Answer);
        }

        _router.SetTimer(Host, _planned.TryPeek(out _, out var first) ? first.AtUs : long.MaxValue);
    }

    private void Plan(long atUs, Action action) => _planned.Enqueue(action, (atUs, _plannedCount++));

    private void TellStory()
    {
        if (NowUs >= run.Swarm.FaultsEndUs - QuietUs)
        {
            return;
        }

        var nowMs = SimClock.EpochMs + ((NowUs + run.World.CommonClock.OffsetUs) / 1_000);
        foreach (var (afterMs, request) in _stories.Next(nowMs))
        {
            Plan(NowUs + (1_000 * afterMs), () => Submit(request));
        }

        if (_draws.Chance(1, 4))
        {
            Plan(NowUs + _draws.Between(0, 3_000_000), ListLanes);
        }

        if (!_isPausing && _draws.Chance(1, 20))
        {
            _isPausing = true;
            Insist(new PauseRoute { Key = FlowPlan.Hooks.Key }, then: () => Plan(NowUs + 15_000_000, Resume));
        }

        Plan(NowUs + _draws.Between(500_000, 12_000_000), TellStory);
    }

    private void FillCalmLane() => _stories.CalmJobs().ToList().ForEach(Submit);

    private void Resume() => Insist(new ResumeRoute { Key = FlowPlan.Hooks.Key }, then: () => _isPausing = false);

    private void Submit(JobRequest request)
    {
        var id = RequestId.Drawn(_process, ++_sequence);
        _open.Add(_sequence, answer => checker.Answered(request.Key, id, answer));
        _router.Submit(Host, request with { RequestId = id }, _sequence);
    }

    private void ListLanes()
    {
        var id = $"{{{_draws.Pick(FlowPlan.Lanes).Name}}}";
        var group = GroupId.Of(ShardMap.VNodeOf(FlowPlan.Database, FlowPlan.Collection, id, plan.Target.VNodeCount));
        var askedUs = NodeSetup.EpochUs + NowUs;
        _open.Add(++_sequence, answer =>
        {
            if (answer.Body is ListPage<LaneView> page)
            {
                checker.Lanes.CheckList(group, askedUs, page.Items);
            }
        });
        _router.Submit(Host, group, new ListLanes(FlowPlan.Database, Limit: 100), _sequence);
    }

    /// <summary>Repeats a change of a route with one request id until it succeeds.</summary>
    private void Insist(SystemCommand command, Action? then = null) =>
        Repeat(new SystemCall(command with { RequestId = RequestId.Drawn(_process, ++_sequence) }), then);

    private void Repeat(SystemCall call, Action? then)
    {
        _open.Add(++_sequence, answer => Plan(NowUs + 1_000_000, answer.IsOk ? () => then?.Invoke() : Again));
        _router.Submit(Host, GroupId.System, call, _sequence);

        void Again() => Repeat(call, then);
    }
}
