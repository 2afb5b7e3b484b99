using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Notices that the clock of a led vnode has stepped back, and proposes the commands that its
/// <see cref="WaitRewinder"/> plans. A vnode has one open command at a time.</summary>
internal sealed class WaitRewinds(NodeContext node) : Duty, IWaiterOwner
{
    /// <summary>After this many pages, the other vnodes wait for the next turn.</summary>
    private const int PagesPerTurn = 2;

    /// <summary>How often the node compares the clocks, in ms. The engine's ticks bring enough turns for that.
    /// </summary>
    private const int CheckEveryMs = 1_000;

    private readonly List<Rewind> _led = [];
    private readonly Queue<Rewind> _ready = [];
    private readonly Awaited<Rewind> _open = new();
    private MonoMs _checkAt;

    public override bool HasWork(MonoMs now) => _ready.Count > 0;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (_checkAt <= now)
        {
            _checkAt = now + CheckEveryMs;
            BeginRewinds(now);
        }

        for (var left = PagesPerTurn; left > 0 && _ready.TryDequeue(out var rewind); left--)
        {
            try
            {
                Continue(rewind, now, output);
            }
            catch (RowsDamagedException)
            {
                node.Replicas.MarkDamaged(rewind.Replica, now, output);
            }
        }
    }

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        End(replica);
        if (replica.Machine is JobStateMachine jobs)
        {
            _led.Add(new Rewind(replica, jobs.VNode));
        }
    }

    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output) => End(replica);

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        if (!_open.TryTake(token, out var rewind))
        {
            return;
        }

        if (answer.IsOk)
        {
            _ready.Enqueue(rewind);
            return;
        }

        // The next check begins again.
        rewind.Rewinder = new WaitRewinder(rewind.VNode);
        rewind.IsRunning = false;
    }

    /// <summary>Returns whether a schedule is ahead of a corrected clock, and is about to be rewound.</summary>
    public bool WillRewind(GroupId group, ScheduleRow row, UnixMs time) =>
        node.Engine.Level >= FeatureLevel.Corrections
        && ScheduleRewind.IsNeeded(row with { IsWaiting = false }, time)
        && _led.Find(each => each.Replica.Group == group) is { } rewind
        && (rewind.IsRunning || rewind.Rewinder.IsNeeded(time));

    private void End(GroupReplica replica)
    {
        _led.RemoveAll(rewind => rewind.Replica.Group == replica.Group);
        _open.RemoveAll(rewind => rewind.Replica.Group == replica.Group);
    }

    private void BeginRewinds(MonoMs now)
    {
        foreach (var rewind in _led)
        {
            if (!rewind.IsRunning && IsNeeded(rewind, now, out _))
            {
                rewind.IsRunning = true;
                _ready.Enqueue(rewind);
            }
        }
    }

    private bool IsNeeded(Rewind rewind, MonoMs now, out UnixMs time) =>
        node.Clock.TryNow(rewind.Replica.Group, now, out time)
        && node.Engine.Level >= FeatureLevel.Corrections
        && rewind.Rewinder.IsNeeded(time);

    private void Continue(Rewind rewind, MonoMs now, NodeOutput output)
    {
        if (!_led.Contains(rewind) || !IsNeeded(rewind, now, out var time))
        {
            rewind.IsRunning = false;
            return;
        }

        var probe = rewind.VNode.Jobs.Probe;
        rewind.Rows.Begin(probe);
        var command = rewind.Rewinder.Plan(time);
        if (rewind.Rows.End(probe, rewind.Replica.Group) is { } fetch)
        {
            output.Fetches.Add(fetch with { Resume = (_, _) => _ready.Enqueue(rewind) });
        }
        else if (command is null)
        {
            _ready.Enqueue(rewind);
        }
        else
        {
            node.Proposer.Add(rewind.Replica, command, new Waiter(this, _open.Add(rewind)), now, output);
        }
    }

    /// <summary>The state of one vnode for one term.</summary>
    private sealed class Rewind(GroupReplica replica, ApplyContext vnode)
    {
        public GroupReplica Replica => replica;

        public ApplyContext VNode => vnode;

        public WaitRewinder Rewinder { get; set; } = new(vnode);

        public RowWait Rows { get; } = new(FetchPriority.Due);

        /// <summary>Whether it is queued, or waits for rows or for a command.</summary>
        public bool IsRunning { get; set; }
    }
}
