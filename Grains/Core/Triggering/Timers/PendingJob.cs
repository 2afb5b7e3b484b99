using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>A waiting job of a led group, in memory.</summary>
internal struct PendingJob
{
    public LedGroup Group;
    public RouteQueue Queue;
    public JobKey Key;
    public CommandNumber Version;
    public UnixMs Due;
    public UnixMs ExpiresAt;

    /// <summary>Orders jobs with the same due time by their arrival in memory.</summary>
    public long Order;

    /// <summary>The inherited claim that this job's claim will replace; usually none.</summary>
    public CommandNumber Supersedes;

    public MonoMs QueuedAt;

    /// <summary>The time of the last command to end the job or move it to a backlog; zero if there was none.</summary>
    public MonoMs RemovalPostedAt;

    public int AttemptCount;

    /// <summary>The size of the job's meta, which is not in memory.</summary>
    public int Bytes;

    public DeliveryMode Mode;
    public bool InBacklog;
    public bool IsInLane;

    /// <summary>Whether its lane was failing when the job was queued.</summary>
    public bool IsOfFailingLane;

    /// <summary>Whether the job is in its route's queue. Otherwise it waits in the wheel.</summary>
    public bool IsQueued;

    /// <summary>The sort key in the queue; see <see cref="RouteQueue.RankOf"/>.</summary>
    public long Rank;

    internal int HashNext;
    internal int GroupNext;
    internal int GroupPrevious;

    public readonly bool IsExpired => ExpiresAt != default && Group.Clock.Now > ExpiresAt;
}
