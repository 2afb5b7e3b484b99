using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The due jobs of one route across all groups on this node, and the route's send limits.</summary>
internal sealed class RouteQueue(RouteKey key, DatabaseShare database, TriggerOptions options)
{
    /// <summary>How long to wait for a command that removes a job, in ms. The job is then queued again.</summary>
    public const int LeavingMs = 2_000;

    public RouteKey Key { get; } = key;

    public DatabaseShare Database { get; } = database;

    public QueuedJobs Jobs { get; } = new();

    public List<GroupBacklog> Backlogs { get; } = [];

    public Dictionary<LedGroup, GroupOverflow> Overflows { get; } = [];

    /// <summary>How long the oldest job of the overflows has been due; negative if none is due.</summary>
    public long OverflowLateMs
    {
        get
        {
            long lateMs = int.MinValue;
            foreach (var overflow in Overflows.Values)
            {
                lateMs = Math.Max(lateMs, overflow.LateMs);
            }

            return lateMs;
        }
    }

    /// <summary>Each revision of the route starts with a new window.</summary>
    public SendWindow Window { get; private set; } = new(options);

    /// <summary>The revision that the window belongs to.</summary>
    public CommandNumber Revision { get; private set; }

    /// <summary>Whether jobs that have just become due go first.</summary>
    public bool PrefersNew { get; private set; }

    public bool IsPull { get; private set; }

    /// <summary>The route's limit of open requests in the cluster; 0 for none.</summary>
    public int Concurrency { get; private set; }

    /// <summary>Null if the route has no opening hours.</summary>
    public Catalog.OpeningTimes? Hours { get; private set; }

    /// <summary>When the route will open, if the last check found it closed; otherwise null.</summary>
    public MonoMs? OpensAt { get; set; }

    /// <summary>Whether a due job waits in the queue, or in a backlog that can be read.</summary>
    public bool HasDueJobs => Jobs.Count > 0 || OldestUnread() is not null;

    /// <summary>The grants that have unspent slots, oldest first.</summary>
    public List<Grant> Grants { get; } = [];

    /// <summary>The vnodes that have no room for another lease of the route. Their due jobs wait in the backlogs.
    /// </summary>
    public HashSet<GroupId> FullVNodes { get; } = [];

    /// <summary>When each vnode has last ended a job because the route is missing.</summary>
    public Dictionary<GroupId, MonoMs> EndedAt => field ??= [];

    /// <summary>The number of the route's claims that hold a slot of the node.</summary>
    public int ClaimCount { get; set; }

    /// <summary>The bytes of its open claims of large jobs; see <see cref="ClaimMemory"/>.</summary>
    public long LargeBytes { get; set; }

    public RecentCommands Uncommitted { get; } = new();

    /// <summary>The uncommitted commands that move its jobs to a backlog, or end them without an attempt.</summary>
    public RecentCommands Leaving { get; } = new(LeavingMs);

    public RouteStanding Standing { get; } = new(options);

    /// <summary>The number of the route's waiting jobs in memory.</summary>
    public int PendingCount { get; set; }

    /// <summary>Whether the route waits for a turn in its database's queue.</summary>
    public bool IsActive { get; set; }

    /// <summary>The route's entry in that queue.</summary>
    public LinkedListNode<RouteQueue> Turn => field ??= new(this);

    /// <summary>The pool for which the route waits there.</summary>
    public ClaimPool Pool { get; set; }

    /// <summary>When the route took its place there.</summary>
    public MonoMs WaitsSince { get; set; }

    /// <summary>When a blocked route is checked again; null if it is not blocked.</summary>
    public MonoMs? RetryAt { get; set; }

    /// <summary>Since when the route has been unable to admit a job; null if it is able to.</summary>
    public MonoMs? BlockedSince { get; set; }

    /// <summary>When the route last waited for something other than this node, such as the end of a pause.</summary>
    public MonoMs UnblockedAt { get; set; }

    /// <summary>Why the first job could not be sent at the last check.</summary>
    public LateReason WaitsFor { get; set; }

    /// <summary>The error of the last failed attempt.</summary>
    public AttemptError LastError { get; set; }

    /// <summary>The HTTP status of the last failed attempt; 0 if there was no response.</summary>
    public ushort LastStatus { get; set; }

    public JobChoice Choice => field ??= new(this, options);

    public LaneRequests LaneRequests { get; } = new(options);

    public FailingLanes FailingLanes { get; } = new(options);

    /// <summary>The claims that count towards the window. At the limit of connections, these are all claims.</summary>
    public int WindowCount =>
        ClaimCount < options.ConnectionsPerRouteMax ? ClaimCount - LaneRequests.PassedCount : ClaimCount;

    public GroupBacklog? FindBacklog(LedGroup group) => Backlogs.Find(backlog => backlog.Group == group);

    /// <summary>Returns whether a backlog has unread jobs, and its vnode may claim them.</summary>
    public bool IsOpen(GroupBacklog backlog) =>
        backlog.HasMore && backlog.Group.RetryAt is null && !FullVNodes.Contains(backlog.Group.Id);

    public void LeaveTurns() => Turn.List?.Remove(Turn);

    public bool IsOpenAt(UnixMs time) => Hours is null || Hours.At(time).IsOpen;

    public void Adopt(Catalog.Route route, Catalog.RouteTable routes)
    {
        if (route.Revision == Revision)
        {
            return;
        }

        Window = Revision == CommandNumber.None ? Window : new SendWindow(options);
        Standing.Restart(ClaimCount);
        Revision = route.Revision;
        Hours = routes.OpeningTimesOf(route);
        PrefersNew = route.PrefersNew;
        IsPull = route.IsPull;
        Concurrency = route.Concurrency;
    }

    /// <summary>Sorts by due time. If new jobs are preferred, first attempts come first, newest first.</summary>
    public long RankOf(in PendingJob job) =>
        PrefersNew && job.AttemptCount == 0 ? -job.Due.Value : job.Due.Value;

    /// <summary>The due time of the oldest unread backlog job, among groups that may claim; or null.</summary>
    public UnixMs? OldestUnread()
    {
        UnixMs? oldest = null;
        foreach (var backlog in Backlogs)
        {
            if (IsOpen(backlog) && !(oldest <= backlog.Cursor.Position.Due))
            {
                oldest = backlog.Cursor.Position.Due;
            }
        }

        return oldest;
    }
}
