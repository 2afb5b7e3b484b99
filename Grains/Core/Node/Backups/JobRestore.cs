using System.Globalization;
using System.IO.Hashing;
using System.Linq;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Node;

/// <summary>
/// Prepares the jobs and schedules of a backup for this cluster, by the rule of <see cref="NewerDecisions"/>. The old
/// cluster may have sent any job that became due after the backup. So if such a job is not in doubt, it counts as
/// attempted, and an at-most-once job becomes unknown. Even a route that was paused in the backup may have been
/// resumed, so only the operator can exempt it.
/// </summary>
public sealed record JobRestore
{
    /// <summary>The gap between the highest version of the backup and the first new one, in log entries. The old vnode
    /// may have written this many entries after the backup without a version appearing twice.</summary>
    public const long VersionsApart = 1L << 28;

    /// <summary>The size limit of a block, unless it holds a single job. Its entry is applied separately.</summary>
    private const int BlockBytes = 48 * 1024;

    /// <summary>How many of a job's most recent attempts are kept when the restore adds one.</summary>
    private const int AttemptsMax = 256;

    private readonly ByteWriter _writer = new(1_024);

    public required RestoreCase Case { get; init; }

    /// <summary>Whether the cluster may have routes that come from elsewhere, so that their numbers say nothing about
    /// the jobs of the backup.</summary>
    public bool MayHaveOtherRoutes { get; init; }

    /// <summary>The time of the restore. Unfinished jobs that are due by then count as attempted.</summary>
    public required UnixMs Now { get; init; }

    /// <summary>Jobs that were due before this time expire.</summary>
    public UnixMs ExpireBefore { get; init; }

    /// <summary>The only database to restore; null for all of them.</summary>
    public string? Database { get; init; }

    /// <summary>Whether the restore overwrites jobs that were cancelled in this cluster.</summary>
    public bool ReplacesCancelled { get; init; }

    /// <summary>The jobs that <see cref="ReadsFor"/> has found cancelled. They are revived, and are not in doubt.
    /// </summary>
    public IReadOnlySet<JobKey> Cancelled { get; init; } = new HashSet<JobKey>();

    /// <summary>Whether the limits of databases apply.</summary>
    public bool ChecksLimits { get; init; }

    /// <summary>Routes that have sent nothing since the backup began.</summary>
    public IReadOnlySet<RouteKey> StayedPaused { get; init; } = new HashSet<RouteKey>();

    /// <summary>The highest log index in any version of the backup.</summary>
    public required LogIndex Numbered { get; init; }

    public required int VNodeCount { get; init; }

    /// <summary>The routes of this cluster, including those restored from the backup.</summary>
    public required RouteTable Routes { get; init; }

    /// <summary>The log index from which new versions are counted.</summary>
    public LogIndex NumbersFrom => Numbered + VersionsApart;

    public NewerDecisions Decisions => new(Case, Routes);

    /// <summary>Returns whether the jobs of a request are in doubt. Either all of them are, or none.</summary>
    public static bool IsInDoubt(RestoreJobBlock request) =>
        RestoreBlock.TryRead(request.Block, out var block) && block.Jobs is [var job, ..] && Doubts.IsInDoubt(job.Row);

    public bool Wants(string database) => Database is null || Database == database;

    /// <summary>Returns the reads that tell cancelled jobs from missing ones, if the former are revived.</summary>
    public List<GetJob> ReadsFor(BackupPage page) =>
    [
        .. page.Jobs.Where(job => ReplacesCancelled && Wants(job.Key.Database) && job.Row.IsUnfinished)
            .Where(job => Decisions.PutsInDoubt(job.Row)).Select(static job => new GetJob { Key = job.Key }),
    ];

    /// <summary>Returns the requests that write the jobs of a page. They have each lane's jobs in its order.</summary>
    public List<RestoreJobBlock> RequestsFor(BackupPage page)
    {
        var blocks = new Dictionary<(VNodeId VNode, string Database, bool IsInDoubt), List<(JobKey Key, JobRow Row)>>();
        var sizes = new Dictionary<(VNodeId VNode, string Database, bool IsInDoubt), int>();
        var requests = new List<RestoreJobBlock>();
        var prepared = page.Jobs.Where(job => Wants(job.Key.Database))
            .Select(job => (job.Key, Row: RowOf(job, page.VNode)));
        foreach (var (key, row) in prepared.OrderBy(static job => TurnOf(job.Row)))
        {
            var place = (VNodeOf(key), key.Database, Doubts.IsInDoubt(row));
            _writer.Clear();
            row.Write(_writer);
            var size = key.Bytes.Length + _writer.Length;
            var bytes = sizes.GetValueOrDefault(place) + size;
            if (blocks.TryGetValue(place, out var block) && bytes > BlockBytes)
            {
                requests.Add(RequestOf(block[0].Key, block));
                block = null;
                bytes = size;
            }

            block ??= blocks[place] = [];
            block.Add((key, row));
            sizes[place] = bytes;
        }

        foreach (var block in blocks.Values)
        {
            requests.Add(RequestOf(block[0].Key, block));
        }

        return requests;
    }

    /// <summary>Returns one request for each lane of a page that has fixed limits.</summary>
    public IReadOnlyList<ChangeLane> RequestsForLanes(BackupPage page)
    {
        var requests = new List<ChangeLane>();
        foreach (var (key, terms) in page.FixedLanes)
        {
            if (Wants(key.Database))
            {
                requests.Add(new ChangeLane { Key = key, Terms = terms, IsRestore = true });
            }
        }

        return requests;
    }

    /// <summary>Returns the wanted schedules of a page, as the backup has them.</summary>
    public List<ScheduleView> SchedulesOf(BackupPage page) =>
        page.DecodeSchedules().FindAll(schedule => Wants(schedule.Key.Database));

    /// <summary>Returns one request for each of <see cref="SchedulesOf"/>.</summary>
    public IReadOnlyList<ChangeSchedule> RequestsForSchedules(BackupPage page) => SchedulesOf(page).ConvertAll(
        saved => new ChangeSchedule
        {
            Key = saved.Key,
            Command = new RestoreSchedule { Row = RowOf(saved), NumbersFrom = NumbersFrom },
            ChecksLimits = ChecksLimits,
        });

    /// <summary>Returns one request for each vnode. They write no job, but all later versions are higher than those of
    /// the backup.</summary>
    public IReadOnlyList<RestoreJobBlock> RequestsForVersions() =>
        KeysOfVNodes().ConvertAll(key => RequestOf(key, []));

    /// <summary>Returns one key for each vnode, by which a call reaches it.</summary>
    internal List<JobKey> KeysOfVNodes()
    {
        var keys = new Dictionary<VNodeId, JobKey>(VNodeCount);
        for (var i = 0; keys.Count < VNodeCount; i++)
        {
            var key = JobKey.Of("restore", "versions", i.ToString(NumberFormatInfo.InvariantInfo));
            keys.TryAdd(VNodeOf(key), key);
        }

        return [.. keys.Values];
    }

    internal VNodeId VNodeOf(JobKey key) => ShardMap.VNodeOf(key, VNodeCount);

    /// <summary>A dead or unknown job stays if its database has no retention here, however old the backup is.
    /// </summary>
    private JobRow Retained(in StoredJob job) =>
        job.Row.KeepsBody && job.Row.FinishedAt < DatabaseTerms.Endless && Routes.Databases.KeepsDead(job.Key.Database)
            ? job.Row with
            {
                FinishedAt = DatabaseTerms.Endless,
                RetentionShiftMs = DatabaseTerms.Endless - job.Row.EndedAt,
            }
            : job.Row;

    internal ReadOnlyMemory<byte> RowOf(ScheduleView saved) =>
        (saved with { Row = Decisions.ScheduleOf(saved.Row) }).EncodeRow();

    /// <summary>Jobs without a lane stay in the order of their keys, which is the cheapest to store.</summary>
    private static (long TriggerTimeMs, long Rank) TurnOf(JobRow row) =>
        row.Content.Lane.IsSet ? (row.TriggerTime.Value, row.LaneRank.Value) : default;

    private RestoreJobBlock RequestOf(JobKey key, List<(JobKey Key, JobRow Row)> jobs) => new()
    {
        Key = key,
        ChecksLimits = ChecksLimits && jobs.Count > 0,
        Block = new RestoreBlock { NumbersFrom = NumbersFrom, ReplacesCancelled = ReplacesCancelled, Jobs = jobs }
            .Encode(),
    };

    private JobRow RowOf(in StoredJob job, VNodeId? source)
    {
        var row = PrepareVersions(job, source);
        return row.State != JobState.Expired && Decisions.PutsInDoubt(job.Row) && !Cancelled.Contains(job.Key)
            ? Adapt(job with { Row = Doubts.Of(job.Row, Now) }, source)
            : row;
    }

    /// <summary>Returns a job's row as this cluster stores it, with the state that it had in the backup.</summary>
    private JobRow Adapt(in StoredJob job, VNodeId? source) => Retained(job) with
    {
        InBacklog = false,
        Content = ContentOf(job, source),
        Salt = SaltOf(job),
        RouteRevision = RouteRevisionOf(job.Row),
    };

    /// <summary>A job dies if its route was created after it. That must not count for a route that the backup has never
    /// known. A restored route has the backup's creation number, and a higher revision. An earlier
    /// restore leaves the same numbers, so they prove nothing in a cluster with other routes. There, only
    /// <see cref="BackupPage.EncodeWithOrphans"/> shows which jobs had lost their route in the backup.</summary>
    private CommandNumber RouteRevisionOf(JobRow row) =>
        row.RouteRevision != CommandNumber.None
        && Routes.TryGet(row.Route, out var route) && route.Created > row.RouteRevision
        && (MayHaveOtherRoutes || route.Created.Index > Numbered || route.Revision.Index < NumbersFrom)
            ? route.Created
            : row.RouteRevision;

    /// <summary>The vnode is a part of the <c>webhook-id</c>, so a job that moves remembers its first one.</summary>
    private JobContent ContentOf(in StoredJob job, VNodeId? source)
    {
        var origin = job.Row.Content.OriginVNode ?? (ushort?)source?.Value;
        return job.Row.Content with { OriginVNode = origin == VNodeOf(job.Key).Value ? null : origin };
    }

    /// <summary>Restores only the successor if the earlier version cannot continue, or may have been replaced.
    /// </summary>
    private JobRow PrepareVersions(in StoredJob job, VNodeId? source)
    {
        var row = Prepare(job with { Row = job.Row.WithSuccessor(null) }, source);
        if (job.Row.Successor is not { } next)
        {
            return row;
        }

        var successor = Prepare(new StoredJob(job.Key, next, IsClaimed: false), source);
        var goesOn = row.IsUnfinished && next.Due > Now;
        return goesOn ? row.WithSuccessor(successor) : successor with { Requests = row.Requests };
    }

    private JobRow Prepare(in StoredJob job, VNodeId? source)
    {
        var row = Adapt(job, source);
        var isOverdue = row.Due <= Now;
        if (!row.IsUnfinished || !(isOverdue || job.IsClaimed))
        {
            return row;
        }

        if (row.Due < ExpireBefore)
        {
            return row.EndedAs(JobState.Expired, ReplayRules.Current);
        }

        // An attempt that was open when the route was paused may have arrived.
        if (!job.IsClaimed && (Case == RestoreCase.StayedStopped || StayedPaused.Contains(row.Route)))
        {
            return row with { TriedSince = default };
        }

        var attempts = new List<AttemptRecord>(row.Attempts);
        attempts.RemoveRange(0, Math.Max(0, attempts.Count - AttemptsMax));
        attempts.Add(new AttemptRecord(row.AttemptCount + 1, row.Due, 0, AttemptError.LeaderLost, 0));
        return row with
        {
            State = ModeOf(row) == DeliveryMode.AtMostOnce ? JobState.Unknown : JobState.Retrying,
            AttemptCount = row.AttemptCount + 1,
            Attempts = attempts,
            // The time without a cluster does not count as time in which the recipient failed.
            TriedSince = default,
        };
    }

    /// <summary>A job of format 1 has no salt, so its <c>webhook-id</c> is unique only among the jobs of its old vnode.
    /// Here it may meet a job with the same version, and a recipient would drop one of them as a repeat.</summary>
    private static ulong SaltOf(in StoredJob job) =>
        job.Row.Salt == 0 ? XxHash64.HashToUInt64(job.Key.Bytes) | 1 : job.Row.Salt;

    private DeliveryMode ModeOf(JobRow row) =>
        row.Content.Mode == DeliveryMode.RouteDefault && Routes.TryGet(row.Route, out var route)
            ? route.Mode
            : row.Content.Mode;
}
