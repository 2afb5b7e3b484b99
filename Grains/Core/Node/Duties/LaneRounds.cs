using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Proposes the commands that <see cref="LanePlanner"/> and <see cref="LaneRewinder"/> plan for the vnodes
/// that this node leads. A vnode's next round begins when all commands of its last one were applied or lost.</summary>
internal sealed class LaneRounds(NodeContext node) : Duty, IWaiterOwner
{
    /// <summary>After this many vnodes, the others wait for the next turn.</summary>
    private const int RoundsPerTurn = 2;

    /// <summary>The pause after a command was refused or could not be proposed, in ms.</summary>
    private const int RetryMs = 50;

    /// <summary>How often a vnode looks for empty lanes whose gaps are over, in ms. No job waits for that.</summary>
    private const int RemovalEveryMs = 1_000;

    /// <summary>How often the node looks for vnodes whose time has stepped back, in ms.</summary>
    private const int ClockCheckEveryMs = 1_000;

    private readonly Dictionary<GroupId, LedLanes> _led = [];
    private readonly PriorityQueue<LedLanes, (long At, long Order)> _timers = new();
    private readonly Awaited<LedLanes> _openRounds = new();
    private long _timerCount;
    private MonoMs _clockCheckAt = MonoMs.Never;

    private MonoMs NextRound => _timers.TryPeek(out _, out var next) ? new MonoMs(next.At) : MonoMs.Never;

    public override bool HasWork(MonoMs now) => NextDeadline(now) <= now;

    public override MonoMs NextDeadline(MonoMs now) => NextRound < _clockCheckAt ? NextRound : _clockCheckAt;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (_clockCheckAt <= now)
        {
            CheckClocks(now);
        }

        for (var left = RoundsPerTurn; left > 0 && NextRound <= now;)
        {
            _timers.TryDequeue(out var led, out var timer);
            if (led!.TimerAt.Value == timer.At && _led.GetValueOrDefault(led.Replica.Group) == led)
            {
                led.TimerAt = MonoMs.Never;
                RunRound(led, now, output);
                left--;
            }
        }
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (applied.IsArmed)
        {
            Watch(applied.Replica, now);
        }
    }

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        End(replica);
        Watch(replica, now);
    }

    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output) => End(replica);

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        if (!_openRounds.TryTake(token, out var led))
        {
            return;
        }

        led.OpenCount--;
        if (answer.Code is not (ErrorCode.None or ErrorCode.VersionMismatch))
        {
            led.HeldUntil = now + RetryMs;
            led.Rewinder = new LaneRewinder(led.VNode);
        }

        SetTimer(led, now);
    }

    private void CheckClocks(MonoMs now)
    {
        _clockCheckAt = _led.Count > 0 ? now + ClockCheckEveryMs : MonoMs.Never;
        foreach (var led in _led.Values)
        {
            if (node.Clock.TryNow(led.Replica.Group, now, out var time) && NeedsRewind(led, time))
            {
                led.HasMore = true;
                SetTimer(led, now);
            }
        }
    }

    private bool NeedsRewind(LedLanes led, UnixMs time) =>
        node.Engine.Level >= FeatureLevel.LaneOrder && led.Rewinder.IsNeeded(time);

    private void Watch(GroupReplica replica, MonoMs now)
    {
        if (replica.Machine is not JobStateMachine { VNode.Jobs.Lanes.IsUsed: true } jobs)
        {
            return;
        }

        if (!_led.TryGetValue(replica.Group, out var led))
        {
            _led[replica.Group] = led = new LedLanes(replica, jobs.VNode);
            if (_clockCheckAt == MonoMs.Never)
            {
                _clockCheckAt = now;
            }
        }

        SetTimer(led, now);
    }

    private void End(GroupReplica replica)
    {
        if (_led.Remove(replica.Group, out var led))
        {
            _openRounds.RemoveAll(open => open == led);
        }
    }

    private void SetTimer(LedLanes led, MonoMs now)
    {
        var lanes = led.VNode.Jobs.Lanes;
        var hasWork = led.HasMore || lanes.Refills.Count + lanes.Removals.Count > 0;
        if (led.OpenCount > 0 || led.Rows.IsWaiting || !hasWork)
        {
            return;
        }

        var at = lanes.Refills.Count > 0 || led.HasMore ? now : now + RemovalEveryMs;
        if (at < led.HeldUntil)
        {
            at = led.HeldUntil;
        }

        if (at < led.TimerAt)
        {
            led.TimerAt = at;
            _timers.Enqueue(led, (at.Value, _timerCount++));
        }
    }

    private void RunRound(LedLanes led, MonoMs now, NodeOutput output)
    {
        if (!node.Clock.TryNow(led.Replica.Group, now, out var time) || node.Engine.Level < FeatureLevel.Lanes)
        {
            led.HeldUntil = now + RetryMs;
            SetTimer(led, now);
            return;
        }

        try
        {
            Propose(led, time, now, output);
        }
        catch (RowsDamagedException)
        {
            node.Replicas.MarkDamaged(led.Replica, now, output);
        }
    }

    private void Propose(LedLanes led, UnixMs time, MonoMs now, NodeOutput output)
    {
        var probe = led.VNode.Jobs.Probe;
        led.Rows.Begin(probe);
        List<JobCommand> commands = [.. LanePlanner.Plan(led.VNode, time, out var hasMore)];
        var needsRewind = NeedsRewind(led, time);
        if (needsRewind && led.Rewinder.Plan(time) is { } rewind)
        {
            commands.Add(rewind);
        }

        if (led.Rows.End(probe, led.Replica.Group) is { } fetch)
        {
            led.HasMore = true;
            output.Fetches.Add(fetch with { Resume = (at, _) => SetTimer(led, at) });
            return;
        }

        led.HasMore = hasMore || needsRewind;
        led.OpenCount = commands.Count;
        foreach (var command in commands)
        {
            node.Proposer.Add(led.Replica, command, new Waiter(this, _openRounds.Add(led)), now, output);
        }

        SetTimer(led, now);
    }

    /// <summary>The state of one vnode for one term.</summary>
    private sealed class LedLanes(GroupReplica replica, ApplyContext vnode)
    {
        public GroupReplica Replica => replica;

        public ApplyContext VNode => vnode;

        public LaneRewinder Rewinder { get; set; } = new(vnode);

        public RowWait Rows { get; } = new(FetchPriority.Due);

        /// <summary>Queued timers with a different time are stale.</summary>
        public MonoMs TimerAt { get; set; } = MonoMs.Never;

        public MonoMs HeldUntil { get; set; }

        public int OpenCount { get; set; }

        public bool HasMore { get; set; }
    }
}
