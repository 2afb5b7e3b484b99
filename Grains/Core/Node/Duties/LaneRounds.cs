using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Node;

/// <summary>Proposes the commands that <see cref="LanePlanner"/> and <see cref="LaneRewinder"/> plan for the vnodes
/// that this node leads. A vnode's next round begins when all commands of its last one were applied or lost.</summary>
internal sealed class LaneRounds(NodeContext node) : VNodeDuty<LaneRounds.LedLanes>(node, stepsPerTurn: 2)
{
    /// <summary>The pause after a command was refused or could not be proposed, in ms.</summary>
    private const int RetryMs = 50;

    /// <summary>How often a vnode looks for empty lanes whose gaps are over, in ms. No job waits for that.</summary>
    private const int RemovalEveryMs = 1_000;

    /// <summary>How often the node looks for vnodes whose time has stepped back, in ms.</summary>
    private const int ClockCheckEveryMs = 1_000;

    private MonoMs _clockCheckAt = MonoMs.Never;

    public override MonoMs NextDeadline(MonoMs now) =>
        MonoMs.Min(base.NextDeadline(now), Node.CheckDeadline(_clockCheckAt));

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (_clockCheckAt <= now)
        {
            CheckClocks(now);
        }

        base.Advance(now, output);
    }

    protected override LedLanes? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now)
    {
        if (!jobs.VNode.Jobs.Lanes.IsUsed)
        {
            return null;
        }

        if (_clockCheckAt == MonoMs.Never)
        {
            _clockCheckAt = now;
        }

        var led = new LedLanes(replica, jobs.VNode);
        QueueRound(led, now);
        return led;
    }

    protected override void OnChanged(LedLanes led, MonoMs now) => QueueRound(led, now);

    protected override void Step(LedLanes led, MonoMs now, NodeOutput output)
    {
        if (!Node.Clock.TryNow(led.Group, now, out var time))
        {
            led.RetryAt = now + RetryMs;
        }
        else if (TryPlan(led, () => Plan(led, time), output, out var commands))
        {
            led.OpenCount = commands.Count;
            commands.ForEach(command => Propose(led, command, now, output));
        }

        QueueRound(led, now);
    }

    protected override void OnAnswer(LedLanes led, in JobAnswer answer, MonoMs proposedAt, MonoMs now)
    {
        led.OpenCount--;
        if (answer.Code is not (ErrorCode.None or ErrorCode.VersionMismatch))
        {
            led.RetryAt = now + RetryMs;
            led.Rewinder = new LaneRewinder(led.Jobs.VNode);
        }

        QueueRound(led, now);
    }

    private void CheckClocks(MonoMs now)
    {
        _clockCheckAt = Led.Count > 0 ? now + ClockCheckEveryMs : MonoMs.Never;
        foreach (var led in Led.Values)
        {
            if (Node.Clock.TryNow(led.Group, now, out var time) && led.Rewinder.IsNeeded(time))
            {
                led.HasMore = true;
                QueueRound(led, now);
            }
        }
    }

    private void QueueRound(LedLanes led, MonoMs now)
    {
        var lanes = led.Jobs.VNode.Jobs.Lanes;
        var isUrgent = led.HasMore || lanes.Refills.Count > 0;
        if (led.OpenCount == 0 && (isUrgent || lanes.Removals.Count > 0))
        {
            var at = isUrgent ? now : now + RemovalEveryMs;
            Queue(led, MonoMs.Max(at, led.RetryAt));
        }
    }

    private static List<JobCommand> Plan(LedLanes led, UnixMs time)
    {
        List<JobCommand> commands = [.. LanePlanner.Plan(led.Jobs.VNode, time, out var hasMore)];
        var needsRewind = led.Rewinder.IsNeeded(time);
        if (needsRewind && led.Rewinder.Plan(time) is { } rewind)
        {
            commands.Add(rewind);
        }

        led.HasMore = hasMore || needsRewind || led.Jobs.Probe.HasMissed;
        return commands;
    }

    internal sealed class LedLanes(GroupReplica replica, ApplyContext vnode)
        : VNodeWork(replica, new RowWait(FetchPriority.Due))
    {
        public LaneRewinder Rewinder { get; set; } = new(vnode);

        /// <summary>No round begins before this time.</summary>
        public MonoMs RetryAt { get; set; }

        public int OpenCount { get; set; }

        public bool HasMore { get; set; }
    }
}
