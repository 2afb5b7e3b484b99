using System.IO.Hashing;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Operations;

/// <summary>The bulk operations of a vnode, and their marks.</summary>
/// <remarks>
/// An operation covers the jobs that matched at its start, but it searches the present rows. So a job gets a
/// <em>mark</em> when a change would mislead the search: the job enters or leaves the part that the search has not
/// reached, or moves within it. The mark records whether the operation still owes the job its action. The search
/// ignores marked jobs, and the marks are handled after it. A job that is created later needs no mark, because its
/// version exceeds the start. The mark of a cancel or delete also follows its job through moves, by recording the new
/// version. <c>OperationTests</c> checks this under random changes.
/// </remarks>
internal sealed class OperationTable(IRowStore store, RowProbe probe)
{
    /// <summary>The most unfinished operations of a database. The front enforces a lower limit, so that an operation is
    /// not refused by only some vnodes.</summary>
    private const int RunningPerDatabaseMax = 16;

    /// <summary>The most unfinished operations of all databases. Each change of a job is compared with all of them.
    /// </summary>
    private const int RunningMax = 256;

    /// <summary>Above this limit or the next one, the oldest finished operations are removed.</summary>
    private const int KeptPerDatabaseMax = 64;

    private const int KeptMax = 4_096;

    /// <summary>A creation time that is over this many ms ahead shows that the clocks were set back.</summary>
    private const int AheadMsMax = 60_000;

    private const int MarkPrefixBytes = 9;
    private static readonly byte[] RowPrefix = [RowSpace.Meta, (byte)'o'];
    private readonly SortedList<CommandNumber, OperationRow> _rows = [];
    private readonly List<(CommandNumber Start, JobMatcher Matcher)> _running = [];
    private readonly ByteWriter _writer = new();

    public UInt128 Hash { get; private set; }

    /// <summary>Whether the present command has the rules of 0.4.0 or later.</summary>
    public bool SeesSuccessors { get; set; }

    /// <summary>All operations, in the order of their starts.</summary>
    public IList<OperationRow> All => _rows.Values;

    /// <summary>The number of operations that need steps.</summary>
    public int RunningCount => _running.Count;

    public OperationRow Running(int index) => _rows[_running[index].Start];

    /// <summary>Returns whether a job's key matches the filter of a running operation.</summary>
    public bool MatchesKey(int index, JobKey key) => _running[index].Matcher.MatchesKey(key.Bytes);

    public OperationRow? Find(CommandNumber start) => _rows.GetValueOrDefault(start);

    public List<OperationRow> Of(string database) =>
        new List<OperationRow>(_rows.Values).FindAll(row => row.Spec.Filter.Database == database);

    /// <summary>The time of the present command; 0 by the rules before 0.4.0.</summary>
    public UnixMs Time { get; set; }

    /// <summary>Returns whether an unknown operation may start. It may not if it is so old that the vnode could have
    /// run and forgotten it.</summary>
    public bool MayStart(OperationSpec spec) =>
        MayStart(Of(spec.Filter.Database), spec, RunningPerDatabaseMax, KeptPerDatabaseMax)
        && MayStart([.. _rows.Values], spec, RunningMax, KeptMax);

    /// <summary>Adds an operation, or replaces the one with the same start.</summary>
    public void Put(OperationRow row)
    {
        var isNew = !_rows.ContainsKey(row.Start);
        Track(row);
        store.Put(KeyOf(row), Encode(row));
        if (isNew)
        {
            Forget(Of(row.Spec.Filter.Database), KeptPerDatabaseMax);
            Forget([.. _rows.Values], KeptMax);
        }
    }

    /// <summary>Removes an operation that needs no more steps.</summary>
    public void Remove(OperationRow row)
    {
        Hash -= HashOf(row);
        _rows.Remove(row.Start);
        store.Delete(KeyOf(row));
    }

    /// <summary>Returns whether the search of an operation still has this job ahead of its cursor.</summary>
    public bool IsAhead(OperationRow operation, JobKey key, JobRow? row, bool isClaimed) =>
        IsAhead(operation, _running.Find(running => running.Start == operation.Start).Matcher, key, (row, isClaimed));

    /// <summary>Marks a job if its change would mislead a search. A null row stands for a missing job.</summary>
    public void OnChange(JobKey key, (JobRow? Row, bool IsClaimed) old, (JobRow? Row, bool IsClaimed) next)
    {
        for (var i = 0; i < _running.Count; i++)
        {
            var (start, matcher) = _running[i];
            if (!matcher.MatchesKey(key.Bytes))
            {
                continue;
            }

            var operation = _rows[start];
            var (was, isNow) = (IsAhead(operation, matcher, key, old), IsAhead(operation, matcher, key, next));
            var isMisleading = was != isNow || (was && HasMoved(old.Row!, next.Row!));
            if (isMisleading && !TryFindMark(operation, key, out _))
            {
                store.Put(MarkKeyOf(start, key), [was ? (byte)1 : (byte)0]);
                Put(operation with { MarkCount = operation.MarkCount + 1 });
            }
        }
    }

    public bool TryFindMark(OperationRow operation, JobKey key, out bool isOwed)
    {
        ReadOnlyMemory<byte> value = default;
        var exists = operation.MarkCount > 0 && store.TryGet(MarkKeyOf(operation.Start, key), out value);
        isOwed = exists && value.Span[0] == 1;
        return exists;
    }

    /// <summary>Lets each cancel and delete that owes a job its action accept the version that a move or a run has
    /// written. Call it after the change, which has marked the job.</summary>
    public void OnRescheduled(JobKey key, CommandNumber old, CommandNumber next)
    {
        foreach (var (start, matcher) in _running)
        {
            var operation = _rows[start];
            if (operation.Spec.IsRemoval && matcher.MatchesKey(key.Bytes)
                && TryFindMark(operation, key, out var isOwed) && isOwed
                && (old < start || old == MovedVersionOf(operation, key)))
            {
                _writer.Clear();
                _writer.U8(1);
                _writer.VarI64(next.Value);
                store.Put(MarkKeyOf(start, key), _writer.Written);
            }
        }
    }

    /// <summary>Returns the version to which a job's mark has followed it; null if there is none.</summary>
    public CommandNumber? MovedVersionOf(OperationRow operation, JobKey key)
    {
        if (!store.TryGet(MarkKeyOf(operation.Start, key), out var value) || value.Length == 1)
        {
            return null;
        }

        var reader = new ByteReader(value.Span[1..]);
        return reader.Number();
    }

    /// <summary>Removes a mark. The caller lowers the operation's count.</summary>
    public void DeleteMark(OperationRow operation, JobKey key) => store.Delete(MarkKeyOf(operation.Start, key));

    /// <summary>Probes the marks that a change of a job will read.</summary>
    public void ProbeMarks(JobKey key)
    {
        for (var i = 0; i < _running.Count; i++)
        {
            var (start, matcher) = _running[i];
            if (_rows[start].MarkCount > 0 && matcher.MatchesKey(key.Bytes))
            {
                probe.Has(MarkKeyOf(start, key));
            }

            if (_rows[start].BarrierCount > 0 && key.MayHaveLane)
            {
                probe.Has(LaneBarriers.KeyOf(_rows[start], LaneBarriers.NoteOf(key)));
            }
        }
    }

    /// <summary>Adds the marked jobs that follow a key. It adds none if the probe misses.</summary>
    /// <returns>The key after which to continue; empty at the end.</returns>
    public JobKey ScanMarks(OperationRow operation, JobKey after, int rowsMax, List<JobKey> into)
    {
        var rows = new List<StoredRow>();
        byte[] from = [.. MarkKeyOf(operation.Start, after), 0];
        var end = RowKeys.After(MarkKeyOf(operation.Start, default));
        var isCut = probe.HasPage(from, end, rowsMax) && store.ScanPage(from, end, rowsMax, rows);
        var keys = rows.ConvertAll(static row => (Key: RowKeys.JobOf(row.Key.Span[MarkPrefixBytes..]), row.IsDeleted));
        into.AddRange(keys.FindAll(static mark => !mark.IsDeleted).ConvertAll(static mark => mark.Key));
        return isCut ? keys[^1].Key : default;
    }

    public void Load()
    {
        var rows = new List<StoredRow>();
        store.Scan(RowPrefix, RowKeys.After(RowPrefix), int.MaxValue, rows);
        foreach (var stored in rows.FindAll(static row => !row.IsDeleted))
        {
            var reader = new ByteReader(stored.Value.Span);
            var row = OperationRow.Read(ref reader);
            Invariant.Require(reader.AtEnd);
            Track(row);
        }
    }

    private bool MayStart(List<OperationRow> rows, OperationSpec spec, int runningMax, int keptMax) =>
        rows.FindAll(static row => row.NeedsSteps).Count < runningMax
        && rows.FindAll(row => RankOf(row) > spec.CreatedAt).Count < keptMax - runningMax;

    /// <summary>Orders operations by creation. Those from before a step back count as the oldest, or they would keep
    /// new ones from starting.</summary>
    private UnixMs RankOf(OperationRow row) =>
        Time != default && row.Spec.CreatedAt - Time > AheadMsMax ? default : row.Spec.CreatedAt;

    private bool IsAhead(OperationRow operation, JobMatcher matcher, JobKey key, (JobRow? Row, bool IsClaimed) job) =>
        job.Row is { } row
        && row.Version < operation.Start
        && MeantVersions.Of(operation, row) is var meant && (SeesSuccessors ? meant.IsAny : meant.IsCurrent)
        && JobPosition.Of(key, row) > operation.Cursor
        && matcher.MatchesKey(key.Bytes)
        && matcher.MatchesRow(row, job.IsClaimed ? JobState.Claimed : row.State);

    /// <summary>A new state counts as a move, because a search omits the states that no job had when it began.
    /// So does a new successor, because the operation needs a mark to follow a moved successor.</summary>
    private bool HasMoved(JobRow old, JobRow next) =>
        old.State != next.State || JobPosition.RankOf(old) != JobPosition.RankOf(next)
        || (SeesSuccessors && old.NewestVersion != next.NewestVersion);

    private void Track(OperationRow row)
    {
        var old = Find(row.Start);
        Hash += HashOf(row) - (old is null ? 0 : HashOf(old));
        _rows[row.Start] = row;
        if (old is null && row.NeedsSteps)
        {
            _running.Add((row.Start, new JobMatcher(row.Spec.Filter)));
        }
        else if (!row.NeedsSteps)
        {
            _running.RemoveAll(running => running.Start == row.Start);
        }
    }

    /// <summary>Removes the oldest finished operations that exceed a limit. They are ordered by creation time, because
    /// each vnode may have started them in a different order.</summary>
    private void Forget(List<OperationRow> rows, int countMax)
    {
        var excess = rows.Count - countMax;
        if (excess <= 0)
        {
            return;
        }

        rows.RemoveAll(static row => row.NeedsSteps);
        rows.Sort((a, b) => (RankOf(a), a.Start).CompareTo((RankOf(b), b.Start)));
        rows.GetRange(0, Math.Min(excess, rows.Count)).ForEach(Remove);
    }

    private UInt128 HashOf(OperationRow row) => XxHash128.HashToUInt128(Encode(row));

    private ReadOnlySpan<byte> Encode(OperationRow row)
    {
        _writer.Clear();
        row.Write(_writer);
        return _writer.Written;
    }

    private static byte[] KeyOf(OperationRow row) => [.. RowPrefix, .. RowKeys.Ordered(new UnixMs(row.Start.Value))];

    private static byte[] MarkKeyOf(CommandNumber start, JobKey key) =>
        [RowSpace.Marks, .. RowKeys.Ordered(new UnixMs(start.Value)), .. key.Bytes];
}
