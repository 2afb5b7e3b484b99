using System.IO.Hashing;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>The rows and open claims of a vnode's jobs. Each change also updates the counts, the index, the
/// marks of bulk operations and the content hash.</summary>
/// <remarks>Format: docs/formats/keyspace.md.</remarks>
internal sealed partial class JobTable(IRowStore store, JobOptions options)
{
    private const int CopyBytesMax = 512;
    private const int FoundBytesMax = 8 * 1024;
    private readonly Dictionary<JobKey, OpenClaim> _claims = [];
    private readonly NameTable<(int Unfinished, int InBacklog)> _routes = new();
    private readonly ByteWriter _rowWriter = new(1024);
    private readonly ByteWriter _keyWriter = new();
    private readonly ByteWriter _claimWriter = new();
    private UInt128 _liveHash;
    private UInt128 _claimsHash;
    private long _liveBytes;

    /// <summary>The row that was found last, with its bytes. Most commands replace it, and need not encode it again.
    /// </summary>
    private (JobRow? Row, ReadOnlyMemory<byte> Value) _found;

    public DatabaseCounts Databases { get; } = new();

    public RowProbe Probe { get; } = new(store);

    public FinishedJobs Finished => field ??= new(store, Probe, options);

    public JobIndex Index => field ??= new(store, Probe);

    public OperationTable Operations => field ??= new OperationTable(store, Probe);

    public LaneTable Lanes => field ??= new(store, Probe, Databases);

    public LaneMembers LaneMembers => field ??= new(store, Lanes);

    public WaitTable Waits { get; } = new(store);

    public DoubtCount InDoubt { get; } = new(store);

    /// <summary>The jobs whose successors the present command may have to promote.</summary>
    public List<JobKey> Succeeded { get; } = [];

    /// <summary>The open claims, in no particular order.</summary>
    public Dictionary<JobKey, OpenClaim>.ValueCollection Claims => _claims.Values;

    /// <summary>Collects the changes of the entry that is being applied; null before the first one.</summary>
    public AppliedChanges? Changes { get; set; }

    public PurgeFilter Floors => Finished.Floors;

    public UInt128 Hash => _liveHash + _claimsHash + Finished.Total.Hash;

    public long LiveCount { get; private set; }

    public long FinishedCount => Finished.Total.Count;

    public long RowBytes => _liveBytes + Finished.Total.Bytes;

    /// <summary>The average size of the rows that have a meta.</summary>
    public long UsualRowBytes =>
        (_liveBytes + Finished.Kept.Total.Bytes) / Math.Max(1, LiveCount + Finished.Kept.Total.Count);

    /// <summary>About the size of the largest row among the last thousand lookups.</summary>
    public int LargestRowBytes { get; private set; }

    public int ClaimCount => _claims.Count;

    /// <summary>The memory of the counts by database and by route.</summary>
    public long CountBytes => Databases.MemoryBytes + _routes.Bytes;

    public static UInt128 HashOf(JobKey key, ReadOnlySpan<byte> value) =>
        XxHash128.HashToUInt128(value, (long)key.Hash);

    public static JobRow Decode(ReadOnlyMemory<byte> value)
    {
        var row = JobRow.Decode(value);
        Invariant.Require(row is not null);
        return row;
    }

    /// <summary>Finds a job; null if there is none, or its retention is over.</summary>
    public JobRow? Find(JobKey key)
    {
        if (_claims.TryGetValue(key, out var claim))
        {
            return DecodeFound(claim.RowCopy ?? ValueAt(claim.Place, key));
        }

        if (!store.TryGet(RowKeys.WriteJob(_keyWriter, key), out var value))
        {
            return null;
        }

        var row = DecodeFound(JobPlace.TryRead(value.Span, out var place) ? ValueAt(place, key) : value);
        return IsGone(row) ? null : row;
    }

    /// <summary>Like <see cref="Find"/>, but looks in the route's backlog and the due index first. Jobs that are due
    /// together share their blocks there, while a lookup by id reads a block for each job.</summary>
    public JobRow? FindDue(JobKey key, UnixMs due, RouteKey route = default) => IsClaimed(key)
        ? Find(key)
        : (HasBacklog(route) ? FindAt(new JobPlace(due, route), key) : null)
            ?? FindAt(new JobPlace(due, default), key) ?? Find(key);

    /// <summary>Returns the bytes for <see cref="OpenClaim.RowCopy"/>; null if the row is too large.</summary>
    public byte[]? CopyOf(JobRow row) =>
        row.Content.Meta.Length <= CopyBytesMax && Encode(row) is { Length: <= CopyBytesMax } value
            ? value.ToArray()
            : null;

    public ReadOnlyMemory<byte> ValueAt(JobPlace place, JobKey key)
    {
        var isThere = store.TryGet(place.WriteKey(_keyWriter, key), out var value);
        Invariant.Require(isThere);
        return value;
    }

    public bool HasBacklog(RouteKey route) => _routes.Of(route.Bytes).InBacklog > 0;

    /// <summary>Frees the memory that a large row has needed.</summary>
    public void Shrink() => _rowWriter.ClearAndShrink();

    public bool IsGone(JobRow row) => Floors.IsOver(row.State, row.FinishedAt);

    public bool IsClaimed(JobKey key) => _claims.ContainsKey(key);

    public OpenClaim? ClaimOf(JobKey key) => _claims.TryGetValue(key, out var claim) ? claim : null;

    public JobState StateOf(JobKey key, JobRow row) => IsClaimed(key) ? JobState.Claimed : row.State;

    public int AttemptsOf(JobKey key, JobRow row) => ClaimOf(key)?.Attempt ?? row.AttemptCount;

    public JobView ViewOf(JobKey key, JobRow row) => JobView.Of(key, row, ClaimOf(key));

    public long UnfinishedByRoute(RouteKey route) => _routes.Of(route.Bytes).Unfinished;

    /// <summary>Returns whether a new version would exceed a limit. Only applied state counts, never the disk's use, so
    /// all replicas decide alike.</summary>
    public bool IsFull(JobKey key, JobContent content, JobRow? old) =>
        (old is null && LiveCount + FinishedCount >= options.RowsMax)
        || (old is not { IsUnfinished: true } && LiveCount >= options.LiveJobsMax)
        || (_routes.Count >= options.RoutesMax && !_routes.Contains(content.Route.Bytes))
        || RowBytes + key.Bytes.Length + content.Meta.Length > options.BytesMax;

    public List<OpenClaim> SortedClaims()
    {
        var claims = new List<OpenClaim>(_claims.Values);
        claims.Sort(static (a, b) => a.Number.CompareTo(b.Number));
        return claims;
    }

    public List<RouteKey> RoutesWithBacklog()
    {
        var routes = new List<RouteKey>();
        for (var index = 0; index < _routes.Count; index++)
        {
            if (_routes.ValueAt(index).InBacklog > 0 && RouteKey.TryDecode(_routes.NameAt(index), out var route))
            {
                routes.Add(route);
            }
        }

        return routes;
    }

    /// <summary>Replaces a job's row. An unfinished job's row is in due order, and its id points to it.</summary>
    public void Put(JobKey key, JobRow? old, JobRow next)
    {
        if (old is not null && ClaimOf(key) is { RowCopy: not null } claim)
        {
            _claims[key] = claim with { RowCopy = null };
        }

        OnChange(key, old, next);
        Changes?.OnPut(key, old, next);
        JobPlace? from = old is { IsUnfinished: true, IsParked: false } ? JobPlace.Of(old) : null;
        JobPlace? to = next is { IsUnfinished: true, IsParked: false } ? JobPlace.Of(next) : null;
        if (old is not null)
        {
            Count(key, old, Encode(old), sign: -1);
        }

        var value = Encode(next);
        Count(key, next, value, sign: 1);
        if (from is { } left && from != to)
        {
            store.Delete(left.WriteKey(_keyWriter, key));
        }

        if (to is not { } place)
        {
            store.Put(RowKeys.WriteJob(_keyWriter, key), value);
            return;
        }

        store.Put(place.WriteKey(_keyWriter, key), value);
        if (from != to)
        {
            _rowWriter.Clear();
            place.Write(_rowWriter);
            store.Put(RowKeys.WriteJob(_keyWriter, key), _rowWriter.Written);
        }
    }

    /// <summary>Removes a job that is not claimed, as if it had never existed.</summary>
    public void Remove(JobKey key, JobRow row)
    {
        Invariant.Require(!IsClaimed(key));
        OnChange(key, row, null);
        Changes?.OnRemoved(key, row);
        Count(key, row, Encode(row), sign: -1);
        if (row is { IsUnfinished: true, IsParked: false })
        {
            store.Delete(JobPlace.Of(row).WriteKey(_keyWriter, key));
        }

        store.Delete(RowKeys.WriteJob(_keyWriter, key));
    }

    /// <summary>A schedule counts as one unfinished job of its route and its database. So it prevents the deletion of
    /// the route, and the limits of the database bound the number of schedules.</summary>
    public void CountSchedule(JobKey key, RouteKey route, int sign, long bytes)
    {
        if (sign != 0)
        {
            Databases.Add(key, new DatabaseUse(sign, bytes));
            CountByRoute(route, sign, isInBacklog: false);
        }
    }

    /// <summary>Opens a claim, or replaces the job's open one.</summary>
    public void PutClaim(OpenClaim claim, JobRow row)
    {
        var replaced = ClaimOf(claim.Key);
        Operations.OnChange(claim.Key, (row, replaced is not null), (row, true));
        _claims[claim.Key] = replaced is null ? claim : claim with { RowCopy = null };
        _claimsHash += claim.Hash(_claimWriter) - (replaced?.Hash(_claimWriter) ?? 0);
        if (replaced is null)
        {
            Changes?.OnClaimed(claim.Key, row);
        }
    }

    public void DropClaim(JobKey key, JobRow row)
    {
        if (_claims.Remove(key, out var claim))
        {
            Operations.OnChange(key, (row, true), (row, false));
            Changes?.OnClaimEnded(key, row);
            _claimsHash -= claim.Hash(_claimWriter);
            LaneMembers.OnClaimEnded(key, row);
            NoteSuccessor(key, row);
        }
    }

    public void RaiseFloors(PurgeFilter floors)
    {
        Finished.Done.RaiseFloor(floors.FinishedFloor);
        Finished.Kept.RaiseFloor(floors.DeadFloor);
        Databases.DropBelow(floors.FinishedFloor, floors.DeadFloor);
    }

    private JobRow? FindAt(JobPlace place, JobKey key) =>
        store.TryGet(place.WriteKey(_keyWriter, key), out var value) ? DecodeFound(value) : null;

    private JobRow DecodeFound(ReadOnlyMemory<byte> value)
    {
        var row = Decode(value);
        _found = value.Length <= FoundBytesMax ? (row, value) : default;
        LargestRowBytes = Math.Max(LargestRowBytes - (LargestRowBytes >> 10), value.Length);
        return row;
    }

    private void OnChange(JobKey key, JobRow? old, JobRow? next)
    {
        Index.OnChange(key, old, next);
        LaneMembers.OnChange(key, old, next);
        Waits.Move(key, old?.ArmedAt ?? default, next?.ArmedAt ?? default);
        NoteSuccessor(key, next is { IsUnfinished: false } ? next : null);
        if (Operations.RunningCount > 0)
        {
            Operations.OnChange(key, (old, IsClaimed(key)), (next, IsClaimed(key)));
        }
    }

    private void NoteSuccessor(JobKey key, JobRow? row)
    {
        if (row?.Successor is not null)
        {
            Succeeded.Add(key);
        }
    }

    private ReadOnlySpan<byte> Encode(JobRow row)
    {
        if (ReferenceEquals(row, _found.Row))
        {
            return _found.Value.Span;
        }

        _rowWriter.Clear();
        row.Write(_rowWriter);
        return _rowWriter.Written;
    }

    /// <summary>Adds a row to all counts and hashes (sign 1), or removes it (sign -1).</summary>
    private void Count(JobKey key, JobRow row, ReadOnlySpan<byte> value, int sign)
    {
        var hash = sign > 0 ? HashOf(key, value) : UInt128.Zero - HashOf(key, value);
        var bytes = sign * (key.Bytes.Length + value.Length + JobIndex.TagBytesOf(key, row.Content));
        Databases.Add(key, row, sign, bytes);
        if (!row.IsUnfinished)
        {
            (row.KeepsBody ? Finished.Kept : Finished.Done).Add(row.FinishedAt, new FinishedSum(sign, bytes, hash));
            InDoubt.Add(row, sign);
            return;
        }

        _liveHash += hash;
        _liveBytes += bytes;
        LiveCount += sign;
        CountByRoute(row.Route, sign, row.InBacklog);
    }

    private void CountByRoute(RouteKey route, int sign, bool isInBacklog)
    {
        var index = _routes.FindOrAdd(route.Bytes);
        ref var counts = ref _routes.ValueAt(index);
        counts.Unfinished += sign;
        counts.InBacklog += isInBacklog ? sign : 0;
        if (counts.Unfinished == 0)
        {
            _routes.RemoveAt(index);
        }
    }
}
