using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

public sealed partial class JobStateMachine
{
    /// <summary>The open claims, in the order of their numbers.</summary>
    public IReadOnlyList<ClaimView> OpenClaims => Jobs.SortedClaims().ConvertAll(claim =>
    {
        var row = Jobs.Find(claim.Key);
        Invariant.Require(row is not null);
        return new ClaimView(
            claim.Key, claim.Version, claim.Number, claim.Attempt, row.Route, claim.Mode, row.Due, claim.IsStopped)
        {
            At = claim.At,
            TriedSince = row.TriedSinceOr(claim.At),
            FailedCount = row.FailedCount,
            LapseCount = row.LapseCount,
            Progress = row.Content.Progress,
            ExpiresAt = row.ExpiresAt,
            Salt = row.Salt,
            IsLease = claim.LeaseMs > 0,
            Bytes = row.Content.Meta.Length,
        };
    });

    /// <summary>The memory that grows with the number of databases and routes, including deleted ones.</summary>
    public long CountBytes => Jobs.CountBytes + Fences.MemoryBytes;

    /// <summary>The routes that have a backlog, sorted.</summary>
    public IReadOnlyList<RouteKey> RoutesWithBacklog => Jobs.RoutesWithBacklog();

    /// <summary>Returns the number of a route's schedules and unfinished jobs, claimed ones included.</summary>
    public long UnfinishedByRoute(RouteKey route) => Jobs.UnfinishedByRoute(route);

    /// <summary>Returns the jobs and bytes of a database, by its name in UTF-8.</summary>
    public DatabaseUse UseOf(ReadOnlySpan<byte> database) => Jobs.Databases.Of(database);

    /// <summary>The timestamp of the last move of the floors of finished jobs; 0 if none is recorded.</summary>
    public UnixMs FloorsMovedAt => Jobs.Finished.Clock.MovedAt;

    /// <summary>The number of dead and unknown jobs, without those in doubt.</summary>
    public long DeadCount => Jobs.Finished.Kept.Total.Count - InDoubtCount;

    /// <summary>Returns how far the floor of finished jobs is from where a clock puts it, in either direction, in ms.
    /// It is 0 until the floors have moved once.</summary>
    public long RetentionLagMs(UnixMs time, long finishedRetentionMs) => Jobs.Floors == default
        ? 0
        : Math.Abs(Jobs.Finished.Clock.At(time) - finishedRetentionMs - Jobs.Floors.FinishedFloor);

    /// <summary>Returns whether the floor of dead and unknown jobs may rise to a time.</summary>
    /// <remarks>Up to version 0.5.0, a job without a retention got a finish time that the floor reaches after a week.
    /// No command changes that time, so the floor waits for such jobs. But the databases of a vnode share the floor, so
    /// it cannot wait once a retention that someone has set ends.</remarks>
    /// <param name="floor">The wanted floor.</param>
    /// <param name="keepsDead">Returns whether a database has no retention for these jobs.</param>
    public bool MayRaiseDeadFloor(UnixMs floor, Predicate<string> keepsDead)
    {
        var reached = Jobs.Databases.WithKeptBytesUpTo(floor);
        return DeadCount == 0 || reached.Count == 0 || !reached.TrueForAll(keepsDead);
    }

    /// <summary>Adds the jobs and bytes of each database to the sums, and returns the number of databases.</summary>
    public int AddUses(Dictionary<byte[], DatabaseUse> sums) => Jobs.Databases.AddTo(sums);

    /// <inheritdoc cref="Growth.MaxOf"/>
    internal DatabaseUse GrowthMaxOf(KeyedCommand command) => Growth.MaxOf(command, _vnode);

    /// <inheritdoc cref="Growth.Of"/>
    internal DatabaseUse GrowthOf(KeyedCommand command) => Growth.Of(command, _vnode);

    /// <summary>Reads a job; null if there is none, or its retention is over.</summary>
    public JobView? Get(JobKey key) => Jobs.Find(key) is { } row ? Jobs.ViewOf(key, row) : null;

    /// <summary>Like <see cref="Get"/>, but the view includes <see cref="JobView.Salt"/> and
    /// <see cref="JobView.Blocker"/>, and the limits that are in force in the job's lane.</summary>
    internal JobView? GetWithSalt(JobKey key) =>
        Jobs.Find(key) is { } row ? WithLane(Jobs.ViewOf(key, row) with { Salt = row.Salt }, row) : null;

    /// <summary>Returns the keys of the next rows of a <see cref="RowSpace"/>, deleted ones included. An empty name
    /// stands for all. A prefix of the ids needs a collection.</summary>
    /// <returns>The keys, and whether more may follow. Null if the probe has missed.</returns>
    internal (List<JobKey> Keys, bool IsCut)? ListKeys(
        byte space, string database, string collection, JobKey after, int rowsMax, string idPrefix = "")
    {
        byte[] prefix =
            [.. RowKeys.CollectionPrefix(space, database, collection), .. System.Text.Encoding.UTF8.GetBytes(idPrefix)];
        var isAtStart = after.IsEmpty || after.Bytes.SequenceCompareTo(prefix.AsSpan(1)) < 0;
        byte[] from = isAtStart ? prefix : [space, .. after.Bytes, 0];
        var rows = ReadPage(from, RowKeys.After(prefix), rowsMax, out var isCut);
        return Probe.HasMissed ? null : (rows.ConvertAll(KeyOf), isCut);
    }

    /// <summary>Returns a job's row as a backup stores it; null if there is none.</summary>
    internal BackupRow? GetForBackup(JobKey key)
    {
        if (Jobs.Find(key) is not { } row)
        {
            return null;
        }

        row = WithLimitsOfLane(key, row);

        // A cancel and a progress during an attempt are recorded only in the claim, which a backup does not contain.
        var claim = Jobs.ClaimOf(key);
        var isStopped = claim is { IsStopped: true };

        // A version that waits under a pin has not begun, so it has no work to keep.
        var isPinned = claim is null && row is { State: JobState.Scheduled, Debounce.IsPinned: true };
        if (row.Successor is { } successor && (isStopped || isPinned))
        {
            return BackupRowOf(key, successor with { Requests = row.Requests }, JobState.Scheduled);
        }

        if (claim?.Note?.Progress is { } progress)
        {
            row = row with { Content = row.Content.WithProgress(progress) };
        }

        var state = isStopped ? JobState.Cancelled : Jobs.StateOf(key, row);
        return BackupRowOf(key, isStopped ? row.EndedAs(JobState.Cancelled, ReplayRules.Current) : row, state);
    }

    private static BackupRow BackupRowOf(JobKey key, JobRow row, JobState state)
    {
        var writer = new ByteWriter(256 + row.Content.Meta.Length);
        var successor = row.Successor is { } next ? next with { Debounce = null } : null;
        (row with { IsParked = false, ArmedAt = default, Debounce = null }).WithSuccessor(successor).Write(writer);
        return new BackupRow(key, state, row.Due, writer.WrittenMemory);
    }

    private static JobKey KeyOf(StoredRow row) => RowKeys.JobOf(row.Key.Span[1..]);

    /// <summary>Finds the unclaimed jobs of the due index, in due order.</summary>
    /// <param name="from">The first position to read.</param>
    /// <param name="toExclusive">The due time at which to stop.</param>
    /// <param name="rowsMax">The maximum number of rows to read.</param>
    /// <param name="into">Receives the jobs.</param>
    /// <param name="rowCount">The number of rows read, including tombstones and claimed jobs.</param>
    /// <returns>The position at which to continue. Its time is <paramref name="toExclusive"/> at the end.</returns>
    public DuePosition ScanDue(DuePosition from, UnixMs toExclusive, int rowsMax, List<DueJob> into, out int rowCount)
    {
        var end = RowKeys.DueFrom(new DuePosition(toExclusive, default));
        var rows = ReadPage(RowKeys.DueFrom(from), end, rowsMax, out var isCut);
        rowCount = rows.Count;
        foreach (var stored in rows)
        {
            AddWaiting(stored, 1, into);
        }

        return isCut ? After(rows[^1], 1) : new DuePosition(toExclusive, default);
    }

    /// <summary>Like <see cref="ScanDue"/>, for a route's backlog. Returns null at the end.</summary>
    public DuePosition? ScanBacklog(RouteKey route, DuePosition from, int rowsMax, List<DueJob> into, out int rowCount)
    {
        var prefix = RowKeys.BacklogPrefix(route);
        byte[] first = from.Key.IsEmpty && from.Due == default
            ? prefix
            : [.. prefix, .. RowKeys.DueFrom(from).AsSpan(1)];
        var rows = ReadPage(first, RowKeys.After(prefix), rowsMax, out var isCut);
        rowCount = rows.Count;
        foreach (var stored in rows)
        {
            AddWaiting(stored, prefix.Length, into);
        }

        return isCut ? After(rows[^1], prefix.Length) : null;
    }

    /// <summary>If the probe misses, there are no rows, and the caller's result must be discarded.</summary>
    private List<StoredRow> ReadPage(byte[] from, byte[] toExclusive, int rowsMax, out bool isCut)
    {
        var rows = new List<StoredRow>();
        isCut = Probe.HasPage(from, toExclusive, rowsMax) && _store.ScanPage(from, toExclusive, rowsMax, rows);
        return rows;
    }

    private void AddWaiting(in StoredRow stored, int prefixBytes, List<DueJob> into)
    {
        if (stored.IsDeleted)
        {
            return;
        }

        var key = RowKeys.ReadPosition(stored.Key.Span, prefixBytes).Key;
        if (!Jobs.IsClaimed(key))
        {
            var row = JobTable.Decode(stored.Value);
            var mode = row.Content.Mode;
            into.Add(new DueJob(key, row.Version, row.Due, row.Route, mode, row.ExpiresAt, row.AttemptCount)
            {
                Bytes = row.Content.Meta.Length,
                IsInLane = row.IsInLane,
            });
        }
    }

    private static DuePosition After(StoredRow row, int prefixBytes)
    {
        var last = RowKeys.ReadPosition(row.Key.Span, prefixBytes);
        return last with { Key = JobKey.After(last.Key) };
    }
}
