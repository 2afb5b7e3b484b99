using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>A job in its route's queue: the lowest rank goes first.</summary>
internal readonly record struct QueuedJob(long Rank, long Order, int Id) : IComparable<QueuedJob>
{
    public int CompareTo(QueuedJob other)
    {
        var order = Rank.CompareTo(other.Rank);
        return order != 0 ? order : Order.CompareTo(other.Order);
    }
}

/// <summary>
/// The due jobs of one route on this node, over all groups, and what keeps them from being sent.
/// </summary>
internal sealed class RouteQueue(RouteKey key, DatabaseShare database, TriggerOptions options)
{
    public RouteKey Key { get; } = key;

    public DatabaseShare Database { get; } = database;

    public SortedSet<QueuedJob> Jobs { get; } = [];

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

    /// <summary>What its recipient allows. Another revision of the route starts anew.</summary>
    public SendWindow Window { get; private set; } = new(options);

    /// <summary>The revision that the window belongs to.</summary>
    public CommandNumber Revision { get; private set; }

    /// <summary>Whether jobs that have just become due go first.</summary>
    public bool PrefersNew { get; private set; }

    /// <summary>Claims of this route that hold a slot of the node.</summary>
    public int ClaimCount { get; set; }

    /// <summary>Those of them that hold it for long.</summary>
    public int LongCount { get; set; }

    /// <summary>Whether it holds claims for long, or has not answered yet.</summary>
    public bool IsSlow { get; set; } = true;

    /// <summary>Waiting jobs of this route in memory.</summary>
    public int PendingCount { get; set; }

    /// <summary>In the list of routes that have their turn.</summary>
    public bool IsActive { get; set; }

    /// <summary>Its place among the routes that have their turn.</summary>
    public long Turn { get; set; }

    /// <summary>When a route that may not send is looked at again; null if it is not blocked.</summary>
    public MonoMs? RetryAt { get; set; }

    /// <summary>Since when nothing could be admitted; null if something could.</summary>
    public MonoMs? BlockedSince { get; set; }

    /// <summary>What kept its first job from being sent when it was last looked at.</summary>
    public LateReason WaitsFor { get; set; }

    /// <summary>Why the last attempt failed that did.</summary>
    public AttemptError LastError { get; set; }

    /// <summary>The status of its response; 0 if none came.</summary>
    public ushort LastStatus { get; set; }

    /// <summary>Finds what a group has filed here; null if nothing is known.</summary>
    public GroupBacklog? FindBacklog(LedGroup group) => Backlogs.Find(backlog => backlog.Group == group);

    /// <summary>Takes over the settings of the route in force.</summary>
    public void Adopt(Routes.Route route)
    {
        if (route.Revision == Revision)
        {
            return;
        }

        Window = Revision == CommandNumber.None ? Window : new SendWindow(options);
        Revision = route.Revision;
        PrefersNew = route.PrefersNew;
    }

    /// <summary>In due order. If new jobs are preferred, the newest of those without an attempt goes first.</summary>
    public long RankOf(in PendingJob job) =>
        PrefersNew && job.AttemptCount == 0 ? -job.Due.Value : job.Due.Value;

    /// <summary>
    /// The due time of the oldest job that is filed and not read, of groups that may claim; null if none is.
    /// </summary>
    public UnixMs? OldestUnread()
    {
        UnixMs? oldest = null;
        foreach (var backlog in Backlogs)
        {
            var isOpen = backlog.HasMore && backlog.Group.HeldUntil is null;
            if (isOpen && !(oldest <= backlog.Cursor.Position.Due))
            {
                oldest = backlog.Cursor.Position.Due;
            }
        }

        return oldest;
    }
}
