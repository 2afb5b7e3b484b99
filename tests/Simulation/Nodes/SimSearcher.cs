using TimeMachine.Core.Jobs.Search;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Nodes;

/// <summary>A client that searches, counts and starts bulk operations while the faults last. Each round addresses one
/// vnode at a whole second, when many jobs are due. Its operations run together, so they change each other's jobs.
/// </summary>
public sealed class SimSearcher(SimRun run) : ISimProcess
{
    private const long TryUs = 3_000_000;
    private const long RetryUs = 300_000;
    private const int TriesMax = 5;

    /// <summary>A vnode keeps only 64 operations of a database, and the checker needs the row of each.</summary>
    private const int OperationsMax = 64;

    private readonly Draws _draws = run.World.Draws.Queries;
    private readonly QueryDraws _queries = new(run.World.Draws.Queries, run.Swarm.VNodeCount, run.Swarm.HerdSize > 0);
    private readonly List<Pending> _pending = [];
    private readonly List<(GroupId Group, VNodeQuery Query)> _started = [];
    private readonly Dictionary<GroupId, int> _leaders = [];
    private long _roundUs = 10_000_000;
    private long _number;

    /// <summary>The client's machine.</summary>
    public SimHost Host { get; set; } = null!;

    private long NowUs => run.World.NowUs;

    /// <inheritdoc/>
    public void Start(in ProcessStart start) => OnTimer();

    /// <inheritdoc/>
    public void OnTimer()
    {
        if (NowUs >= _roundUs)
        {
            DrawRound(GroupId.Of(new VNodeId(_draws.Index(run.Swarm.VNodeCount))));
            _roundUs = (((NowUs / 1_000_000) + _draws.Between(2, 12)) * 1_000_000) - _draws.Below(40_000);
            _roundUs = _roundUs < run.Swarm.FaultsEndUs ? _roundUs : long.MaxValue;
        }

        _pending.RemoveAll(call => call.AtUs <= NowUs && call.TryCount == TriesMax);
        _pending.FindAll(call => call.AtUs <= NowUs).ForEach(Send);
        Host.SetTimerUs(_pending.Select(call => call.AtUs).Append(_roundUs).Min());
    }

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        var (call, answer, leader) = (QueryAnswer)message.Attachment!;
        if (_pending.Find(open => open.Number == call.Number) is not { } pending)
        {
            return;
        }

        if (answer.Result is { } result)
        {
            _pending.Remove(pending);
            if (QueryDraws.NextPage(call.Query, result) is { } next)
            {
                Add(call.Group, next, afterUs: 0);
            }
        }
        else
        {
            _leaders[call.Group] = leader == NodeId.None ? AnyNode() : leader.Value;
            (pending.Number, pending.AtUs) = (0, NowUs + (leader == NodeId.None ? RetryUs : 0));
        }

        OnTimer();
    }

    private void DrawRound(GroupId group)
    {
        var now = new UnixMs(SimClock.EpochMs + ((NowUs + run.World.CommonClock.OffsetUs) / 1_000));
        Add(group, _queries.NextRead(now), afterUs: 0);
        Add(group, _queries.NextRead(now), _draws.Below(50_000));
        if (_started.Count > 0 && _draws.Chance(1, 6))
        {
            var (earlierGroup, earlier) = _draws.Pick(_started);
            Add(earlierGroup, earlier, afterUs: 0);
        }

        var room = OperationsMax - _started.Count(started => started.Group == group);
        for (var count = Math.Min(room, _draws.Below(4)); count > 0; count--)
        {
            // A stop is most interesting between two steps, so such an operation gets many jobs.
            var isStopped = _draws.Chance(1, 6);
            var spec = _queries.NextOperation(now, isWide: isStopped);
            var start = new VNodeQuery(QueryKind.StartOperation, spec.Filter) { Operation = spec };
            _started.Add((group, start));
            Add(group, start, _draws.Below(3) * 2_000);
            if (isStopped)
            {
                Add(group, start with { Kind = QueryKind.StopOperation }, _draws.Below(20_000));
            }
        }
    }

    private void Add(GroupId group, VNodeQuery query, long afterUs) =>
        _pending.Add(new Pending(group, query) { AtUs = NowUs + afterUs });

    private void Send(Pending call)
    {
        if (call.Number != 0 || !_leaders.TryGetValue(call.Group, out var node))
        {
            _leaders[call.Group] = node = AnyNode();
        }

        (call.Number, call.AtUs, call.TryCount) = (++_number, NowUs + TryUs, call.TryCount + 1);
        var sent = new QueryCall(Host.Address, call.Number, call.Group, call.Query);
        run.World.Trace($"searcher asks group {call.Group}: {call.Query.Kind}");
        run.Network.Send(Host, node, SimNode.CallLane, [], sent);
    }

    private int AnyNode() => 1 + _draws.Index(run.Swarm.NodeCount);

    private sealed class Pending(GroupId group, VNodeQuery query)
    {
        public GroupId Group => group;

        public VNodeQuery Query => query;

        /// <summary>The number of the try that waits for its answer; otherwise 0.</summary>
        public long Number { get; set; }

        /// <summary>The time of the next try.</summary>
        public long AtUs { get; set; }

        public int TryCount { get; set; }
    }
}
