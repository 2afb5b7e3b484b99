using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Node;

/// <summary>Notices that the clock of a led vnode has stepped back, and proposes the commands that its
/// <see cref="WaitRewinder"/> plans. A vnode has one open command at a time.</summary>
internal sealed class WaitRewinds(NodeContext node) : VNodeDuty<WaitRewinds.Rewind>(node, stepsPerTurn: 2)
{
    /// <summary>How often the node compares the clocks, in ms. The engine's ticks bring enough turns for that.
    /// </summary>
    private const int CheckEveryMs = 1_000;

    private MonoMs _checkAt;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (_checkAt <= now)
        {
            _checkAt = now + CheckEveryMs;
            BeginRewinds(now);
        }

        base.Advance(now, output);
    }

    /// <summary>Returns whether a schedule is ahead of a corrected clock, and is about to be rewound.</summary>
    public bool WillRewind(GroupId group, ScheduleRow row, UnixMs time) =>
        ScheduleRewind.IsNeeded(row with { IsWaiting = false }, time)
        && Led.TryGetValue(group, out var rewind)
        && (rewind.IsRunning || rewind.Rewinder.IsNeeded(time));

    protected override Rewind TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now) =>
        new(replica, jobs.VNode);

    protected override void Step(Rewind rewind, MonoMs now, NodeOutput output)
    {
        rewind.IsRunning = IsNeeded(rewind, now, out var time);
        if (!rewind.IsRunning || !TryPlan(rewind, () => rewind.Rewinder.Plan(time), output, out var command))
        {
            return;
        }

        if (command is null)
        {
            Queue(rewind, now);
        }
        else
        {
            Propose(rewind, command, now, output);
        }
    }

    protected override void OnAnswer(Rewind rewind, in JobAnswer answer, MonoMs proposedAt, MonoMs now)
    {
        if (answer.IsOk)
        {
            Queue(rewind, now);
            return;
        }

        // The next check begins again.
        rewind.Rewinder = new WaitRewinder(rewind.Jobs.VNode);
        rewind.IsRunning = false;
    }

    private void BeginRewinds(MonoMs now)
    {
        foreach (var rewind in Led.Values)
        {
            if (!rewind.IsRunning && IsNeeded(rewind, now, out _))
            {
                rewind.IsRunning = true;
                Queue(rewind, now);
            }
        }
    }

    private bool IsNeeded(Rewind rewind, MonoMs now, out UnixMs time) =>
        Node.Clock.TryNow(rewind.Group, now, out time) && rewind.Rewinder.IsNeeded(time);

    internal sealed class Rewind(GroupReplica replica, ApplyContext vnode)
        : VNodeWork(replica, new RowWait(FetchPriority.Due))
    {
        public WaitRewinder Rewinder { get; set; } = new(vnode);

        /// <summary>Whether it is queued, or waits for rows or for a command.</summary>
        public bool IsRunning { get; set; }
    }
}
