using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Proposes the commands that <see cref="LanePlanner"/> plans for the vnodes that this node leads. A vnode's
/// next round begins when all commands of its last one have been applied or lost.</summary>
internal sealed class LaneRounds(NodeContext node) : Duty, IWaiterOwner
{
    /// <summary>After this many vnodes, the others wait for the next turn.</summary>
    private const int RoundsPerTurn = 2;

    /// <summary>The pause after a command was refused or could not be proposed, in ms.</summary>
    private const int RetryMs = 50;

    /// <summary>How often a vnode looks for empty lanes whose gaps are over, in ms. No job waits for that.</summary>
    private const int RemovalEveryMs = 1_000;

    private readonly Dictionary<GroupId, LedLanes> _led = [];
    private readonly PriorityQueue<LedLanes, (long At, long Order)> _timers = new();
    private readonly Awaited<LedLanes> _openRounds = new();
    private long _timerCount;

    public override bool HasWork(MonoMs now) => NextDeadline(now) <= now;

    public override MonoMs NextDeadline(MonoMs now) =>
        _timers.TryPeek(out _, out var next) ? new MonoMs(next.At) : MonoMs.Never;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        for (var left = RoundsPerTurn; left > 0 && HasWork(now);)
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
        led.HeldUntil = answer.Code is ErrorCode.None or ErrorCode.VersionMismatch ? led.HeldUntil : now + RetryMs;
        SetTimer(led, now);
    }

    private void Watch(GroupReplica replica, MonoMs now)
    {
        if (replica.Machine is not JobStateMachine { VNode.Jobs.Lanes.IsUsed: true } jobs)
        {
            return;
        }

        if (!_led.TryGetValue(replica.Group, out var led))
        {
            _led[replica.Group] = led = new LedLanes(replica, jobs.VNode);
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
        if (led.OpenCount > 0 || led.Rows.IsWaiting || lanes.Refills.Count + lanes.Removals.Count == 0)
        {
            return;
        }

        var at = lanes.Refills.Count > 0 || led.HasMore ? now : now + RemovalEveryMs;
        at = at > led.HeldUntil ? at : led.HeldUntil;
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
        var commands = LanePlanner.Plan(led.VNode, time, out var hasMore);
        if (led.Rows.End(probe, led.Replica.Group) is { } fetch)
        {
            led.HasMore = true;
            output.Fetches.Add(fetch with { Resume = (at, _) => SetTimer(led, at) });
            return;
        }

        led.HasMore = hasMore;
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

        public RowWait Rows { get; } = new(FetchPriority.Due);

        /// <summary>Queued timers with a different time are stale.</summary>
        public MonoMs TimerAt { get; set; } = MonoMs.Never;

        public MonoMs HeldUntil { get; set; }

        public int OpenCount { get; set; }

        public bool HasMore { get; set; }
    }
}
