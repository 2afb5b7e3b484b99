namespace TimeMachine.Core.Triggering;

/// <summary>Keeps a herd from filling the log, which all routes share.</summary>
/// <remarks>On a busy node, a commit takes as long as all commands that are ahead of it. So a route that is behind has
/// only a few uncommitted claims while another route has jobs that can still be on time.</remarks>
internal sealed class HerdPace(TriggerContext context)
{
    /// <summary>A route is behind if its next job is this late.</summary>
    private const int BehindMs = 50;

    /// <summary>How long a route is expected to have more jobs after one was claimed on time.</summary>
    private const int ActiveMs = 1_000;

    /// <summary>The limit grows in proportion if even the fastest commit takes longer than this.</summary>
    private const int QuickCommitMs = 5;

    private const int PeriodMs = 1_000;

    /// <summary>The route of the last claim that was on time. It may be a herd that has just begun.</summary>
    private (RouteQueue? Queue, MonoMs Until) _punctual;

    /// <summary>Until when the punctual route before that one counts as active.</summary>
    private MonoMs _otherUntil;

    /// <summary>The shortest commits of the current and the previous period; null for a period without one.</summary>
    private (long? Now, long? Before) _fastestMs;
    private MonoMs _periodEnd;
    private long _pipeCount = context.Options.HerdCommandsMin;

    public ThreadLoad Load { get; } = new();

    /// <summary>The most uncommitted commands of a herd. Slow disks or links raise it, because a busy route could
    /// otherwise never catch up. If the CPU is short, more commands would only slow the commits further, so the herd
    /// just keeps up with the clients.</summary>
    public long OpenMax =>
        Load.IsBusy ? Math.Min(_pipeCount, context.Options.HerdCommandsMin + Load.CallCount) : _pipeCount;

    private int CountedMs => Load.IsBusy ? RecentCommands.CountedMsMax : RecentCommands.CountedMs;

    /// <summary>Returns whether a route must wait for the commit of its earlier claims.</summary>
    /// <param name="queue">The route.</param>
    /// <param name="lateMs">The lateness of its next job.</param>
    /// <param name="comingCount">The node's jobs in memory that are not due yet.</param>
    public bool MustYield(RouteQueue queue, long lateMs, int comingCount) =>
        lateMs >= BehindMs && queue.Uncommitted.CountAt(context.Now, CountedMs) >= OpenMax
        && (comingCount > queue.PendingCount - queue.Jobs.Count
            || context.Now < OthersActiveUntil(queue));

    /// <summary>Returns how many more jobs of a route may move to a backlog, or end without an attempt.</summary>
    /// <param name="queue">The route.</param>
    /// <param name="isUrgent">Whether other jobs may be waiting for these to leave. If not, the route also waits for a
    /// slow vnode, whose clients would otherwise queue behind all its commands.</param>
    /// <returns>Zero or less if the route must wait.</returns>
    public long RoomToLeave(RouteQueue queue, bool isUrgent) => isUrgent
        ? Math.Max(OpenMax, context.Options.RefileBatch) - queue.Leaving.CountAt(context.Now, CountedMs)
        : OpenMax - queue.Leaving.CountAt(context.Now, RouteQueue.LeavingMs);

    public void OnAdmitted(RouteQueue queue, long lateMs)
    {
        if (lateMs < BehindMs)
        {
            _otherUntil = OthersActiveUntil(queue);
            _punctual = (queue, context.Now + ActiveMs);
        }
    }

    /// <summary>Records the time from the proposal of a claim until it was applied.</summary>
    public void OnCommitted(long durationMs)
    {
        if (context.Now >= _periodEnd)
        {
            _fastestMs = (Now: null, Before: _fastestMs.Now);
            _periodEnd = context.Now + PeriodMs;
        }

        _fastestMs.Now = Math.Min(durationMs, _fastestMs.Now ?? durationMs);
        var fastestMs = Math.Min(_fastestMs.Now.Value, _fastestMs.Before ?? durationMs);
        _pipeCount = context.Options.HerdCommandsMin * Math.Max(fastestMs, QuickCommitMs) / QuickCommitMs;
    }

    private MonoMs OthersActiveUntil(RouteQueue queue) => _punctual.Queue == queue ? _otherUntil : _punctual.Until;
}
