using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Notices that the clock of a led vnode has stepped back, and proposes the commands that its
/// <see cref="WaitSweeper"/> plans. A vnode has one open command at a time.</summary>
internal sealed class WaitSweeps(NodeContext node) : Duty, IWaiterOwner
{
    /// <summary>After this many pages, the other vnodes wait for the next turn.</summary>
    private const int PagesPerTurn = 2;

    /// <summary>How often the node compares the clocks, in ms. The engine's ticks bring enough turns for that.
    /// </summary>
    private const int CheckEveryMs = 1_000;

    private readonly List<Sweep> _led = [];
    private readonly Queue<Sweep> _ready = [];
    private readonly Awaited<Sweep> _open = new();
    private MonoMs _checkAt;

    public override bool HasWork(MonoMs now) => _ready.Count > 0;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (_checkAt <= now)
        {
            _checkAt = now + CheckEveryMs;
            BeginSweeps(now);
        }

        for (var left = PagesPerTurn; left > 0 && _ready.TryDequeue(out var sweep); left--)
        {
            try
            {
                Continue(sweep, now, output);
            }
            catch (RowsDamagedException)
            {
                node.Replicas.MarkDamaged(sweep.Replica, now, output);
            }
        }
    }

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        End(replica);
        if (replica.Machine is JobStateMachine jobs)
        {
            _led.Add(new Sweep(replica, jobs.VNode));
        }
    }

    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output) => End(replica);

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        if (!_open.TryTake(token, out var sweep))
        {
            return;
        }

        if (answer.IsOk)
        {
            _ready.Enqueue(sweep);
            return;
        }

        // The next check begins again.
        sweep.Sweeper = new WaitSweeper(sweep.VNode);
        sweep.IsRunning = false;
    }

    /// <summary>Returns whether a schedule is ahead of a corrected clock, and a sweep is about to rewind it.</summary>
    public bool WillRewind(GroupId group, ScheduleRow row, UnixMs time) =>
        node.Engine.Level >= FeatureLevel.Corrections
        && ScheduleRewind.IsNeeded(row with { IsWaiting = false }, time)
        && _led.Find(each => each.Replica.Group == group) is { } sweep
        && (sweep.IsRunning || sweep.Sweeper.IsNeeded(time));

    private void End(GroupReplica replica)
    {
        _led.RemoveAll(sweep => sweep.Replica.Group == replica.Group);
        _open.RemoveAll(sweep => sweep.Replica.Group == replica.Group);
    }

    private void BeginSweeps(MonoMs now)
    {
        foreach (var sweep in _led)
        {
            if (!sweep.IsRunning && IsNeeded(sweep, now, out _))
            {
                sweep.IsRunning = true;
                _ready.Enqueue(sweep);
            }
        }
    }

    private bool IsNeeded(Sweep sweep, MonoMs now, out UnixMs time) =>
        node.Clock.TryNow(sweep.Replica.Group, now, out time)
        && node.Engine.Level >= FeatureLevel.Corrections
        && sweep.Sweeper.IsNeeded(time);

    private void Continue(Sweep sweep, MonoMs now, NodeOutput output)
    {
        if (!_led.Contains(sweep) || !IsNeeded(sweep, now, out var time))
        {
            sweep.IsRunning = false;
            return;
        }

        var probe = sweep.VNode.Jobs.Probe;
        sweep.Rows.Begin(probe);
        var command = sweep.Sweeper.Plan(time);
        if (sweep.Rows.End(probe, sweep.Replica.Group) is { } fetch)
        {
            output.Fetches.Add(fetch with { Resume = (_, _) => _ready.Enqueue(sweep) });
        }
        else if (command is null)
        {
            _ready.Enqueue(sweep);
        }
        else
        {
            node.Proposer.Add(sweep.Replica, command, new Waiter(this, _open.Add(sweep)), now, output);
        }
    }

    /// <summary>The state of one vnode for one term.</summary>
    private sealed class Sweep(GroupReplica replica, ApplyContext vnode)
    {
        public GroupReplica Replica => replica;

        public ApplyContext VNode => vnode;

        public WaitSweeper Sweeper { get; set; } = new(vnode);

        public RowWait Rows { get; } = new(FetchPriority.Due);

        /// <summary>Whether it is queued, or waits for rows or for a command.</summary>
        public bool IsRunning { get; set; }
    }
}
