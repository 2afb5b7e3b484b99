namespace TimeMachine.Core.Triggering;

/// <summary>Keeps a herd, which is a large number of jobs that are due together, from delaying other routes.</summary>
/// <remarks>All routes share the node's log, and a claim is committed only after the commands before it. So a route
/// that is behind may have only <see cref="UncommittedMax"/> claims in the log, as long as another route has jobs that
/// can still be on time. Otherwise, it claims as fast as it can.</remarks>
internal sealed class HerdPace(TriggerContext context)
{
    /// <summary>A route is behind if its next job is at least this late. Otherwise, it is punctual.</summary>
    private const int BehindMs = 50;

    /// <summary>After a punctual claim, its route is expected to have more jobs for this long.</summary>
    private const int ExpectedMs = 1_000;

    /// <summary>If even the fastest recent commit took longer than this, the limit grows in proportion.</summary>
    private const int QuickCommitMs = 5;

    private readonly RecentMinimum _fastestCommit = new(periodMs: 1_000);

    /// <summary>The limit that suits the speed of the commits. Without a higher limit on slow disks or links, a route
    /// that is behind could never catch up.</summary>
    private long _limitForCommits = context.Options.HerdCommandsMin;

    // A herd's first claims are punctual too, and the herd must not yield to itself. So the last two punctual routes
    // are tracked, each with the time until which it is expected to have more jobs.
    private RouteQueue? _lastPunctual;
    private MonoMs _lastExpectedUntil;
    private MonoMs _previousExpectedUntil;

    public ThreadLoad Load { get; } = new();

    /// <summary>The most uncommitted commands of a herd. If the thread is short of CPU, more commands would only slow
    /// the commits further. The limit then grows by at most one for each open call of a client.</summary>
    public long UncommittedMax =>
        Load.IsBusy ? Math.Min(_limitForCommits, context.Options.HerdCommandsMin + Load.CallCount) : _limitForCommits;

    /// <summary>How long an uncommitted command counts towards the limit.</summary>
    private int CountedMs => Load.IsBusy ? RecentCommands.CountedMsMax : RecentCommands.CountedMs;

    /// <summary>Returns whether a route must wait for the commit of its earlier claims.</summary>
    /// <param name="queue">The route.</param>
    /// <param name="lateMs">The lateness of its next job.</param>
    /// <param name="notDueCount">The jobs of all routes that are in memory, and not due yet.</param>
    public bool MustYield(RouteQueue queue, long lateMs, int notDueCount)
    {
        var ownNotDueCount = queue.PendingCount - queue.Jobs.Count;
        var haveOthersJobs = notDueCount > ownNotDueCount || context.Now < OthersExpectedUntil(queue);
        return lateMs >= BehindMs && haveOthersJobs
            && queue.Uncommitted.CountAt(context.Now, CountedMs) >= UncommittedMax;
    }

    /// <summary>Returns how many more jobs of a route may move to a backlog, or end without an attempt. Each needs a
    /// command in the log, as a claim does.</summary>
    /// <param name="queue">The route.</param>
    /// <param name="isUrgent">Whether other jobs may be waiting behind these, which raises the limit. If not, commands
    /// count for longer, so that they do not pile up before the calls of clients in a slow vnode.</param>
    /// <returns>Zero or less if the route must wait.</returns>
    public long RoomToLeave(RouteQueue queue, bool isUrgent) => isUrgent
        ? Math.Max(UncommittedMax, context.Options.RefileBatch) - queue.Leaving.CountAt(context.Now, CountedMs)
        : UncommittedMax - queue.Leaving.CountAt(context.Now, RouteQueue.LeavingMs);

    public void OnAdmitted(RouteQueue queue, long lateMs)
    {
        if (lateMs < BehindMs)
        {
            _previousExpectedUntil = OthersExpectedUntil(queue);
            _lastPunctual = queue;
            _lastExpectedUntil = context.Now + ExpectedMs;
        }
    }

    /// <summary>Records the time from the proposal of a claim until it was applied.</summary>
    public void OnCommitted(long durationMs)
    {
        var fastestMs = _fastestCommit.Add(durationMs, context.Now);
        _limitForCommits = context.Options.HerdCommandsMin * Math.Max(fastestMs, QuickCommitMs) / QuickCommitMs;
    }

    private MonoMs OthersExpectedUntil(RouteQueue queue) =>
        queue == _lastPunctual ? _previousExpectedUntil : _lastExpectedUntil;
}
