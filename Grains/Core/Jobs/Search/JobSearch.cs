using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>Finds the jobs of a vnode that match a filter, in the order of <see cref="JobPosition"/>. Each step does a
/// limited amount of work and sees one state of the vnode. Entries may be applied between steps.</summary>
/// <remarks>
/// If few ids can match, a step reads them all and sorts them. Otherwise it merges one ordered range for each wanted
/// state: the entries of the rarest tag, or else the due index and the index by state. Claimed jobs come from memory.
/// </remarks>
internal sealed partial class JobSearch(ApplyContext vnode, JobFilter filter, JobPosition after, bool needsRows)
{
    /// <summary>After a step has read this many bytes, it reads only one more slice of each range.</summary>
    private const int BytesMax = 512 * 1024;

    private const int SliceRows = 32;

    private readonly JobMatcher _matcher = new(filter);
    private readonly List<StoredRow> _rows = [];
    private readonly List<FoundJob> _candidates = [];
    private int _rowsPerRange = vnode.Options.SearchRowsMax / 16;
    private long _bytesRead;

    /// <summary>All matching jobs up to this position have been returned.</summary>
    public JobPosition Position { get; private set; } = after;

    public bool IsAtEnd => Position == JobPosition.End;

    private JobTable Jobs => vnode.Jobs;

    private int RowsMax => vnode.Options.SearchRowsMax;

    private int RowsMin => RowsMax / 16;

    /// <summary>A row that is not in memory may take a tenth of a millisecond or more to look up.</summary>
    private int LookupsMax => RowsMax / 8;

    /// <summary>Finds the next matching jobs. There may be none, even before the end. If the probe misses, the
    /// step has no effect.</summary>
    /// <param name="jobsMax">The most jobs to find, at least 1.</param>
    /// <param name="into">An empty list that receives them.</param>
    /// <param name="metaBytesMax">The step ends with the job at which the metas reach this size, at least 1.</param>
    public void Step(int jobsMax, List<FoundJob> into, int metaBytesMax)
    {
        Find(jobsMax, into, metaBytesMax);

        // Hundreds of searches may be open, so none keeps its rows between two steps.
        _candidates.Clear();
        _rows.Clear();
    }

    private void Find(int jobsMax, List<FoundJob> into, int metaBytesMax)
    {
        _bytesRead = 0;
        var before = (_readsIds, _statesPresent, _wastedCount);
        var reached = TryReadIds() ? JobPosition.End : ReadRanges();
        if (Jobs.Probe.HasMissed)
        {
            (_readsIds, _statesPresent, _wastedCount) = before;
            return;
        }

        _candidates.Sort(static (left, right) => left.Position.CompareTo(right.Position));
        var (used, lookups, metaBytes) = (0, 0, 0L);
        for (; used < _candidates.Count && _candidates[used].Position <= reached; used++)
        {
            if (lookups == LookupsMax || into.Count == jobsMax || metaBytes >= metaBytesMax)
            {
                Position = _candidates[used - 1].Position;
                _rowsPerRange = Math.Clamp(used, RowsMin, RowsMax);
                return;
            }

            if (!HasRowOf(_candidates[used]))
            {
                ProbeAfter(used, Math.Min(jobsMax, vnode.Probe.AheadCount));
                into.Clear();
                return;
            }

            if (Check(_candidates[used], ref lookups) is { } job)
            {
                into.Add(job);
                metaBytes += job.Row?.PayloadBytes ?? 0;
            }
        }

        Position = reached;
        _rowsPerRange = _bytesRead > BytesMax ? RowsMin : Math.Min(RowsMax, 4 * _rowsPerRange);
    }

    private void ProbeAfter(int missed, int count)
    {
        for (var i = missed + 1; i < Math.Min(_candidates.Count, missed + count); i++)
        {
            HasRowOf(_candidates[i]);
        }
    }

    private bool HasRowOf(FoundJob job)
    {
        if (job.Row is not null || IsKnownWithoutRow(job))
        {
            return true;
        }

        return job.Position > JobPosition.FirstFinished
            ? vnode.Probe.HasJob(job.Key)
            : vnode.Probe.HasDue(job.Key, new UnixMs(job.Position.Rank));
    }

    private bool IsKnownWithoutRow(FoundJob job)
    {
        var isFinished = job.Position > JobPosition.FirstFinished;
        var isDecided = job.State != default && job.State != JobState.Claimed && filter.Tags.Count <= 1
            && !(isFinished && filter.Due != TimeWindow.Always) && !filter.NeedsRows;
        return job.Row is null && isDecided && !needsRows;
    }

    /// <summary>Tests the conditions that a candidate's range has not decided.</summary>
    private FoundJob? Check(FoundJob job, ref int lookups)
    {
        if (IsKnownWithoutRow(job))
        {
            return job;
        }

        var isFinished = job.Position > JobPosition.FirstFinished;
        lookups += job.Row is null ? 1 : 0;
        var row = job.Row ?? (isFinished ? Jobs.Find(job.Key) : Jobs.FindDue(job.Key, new UnixMs(job.Position.Rank)));
        Invariant.Require(row is not null);
        var state = Jobs.StateOf(job.Key, row);
        return _matcher.MatchesRow(row, state) ? new FoundJob(job.Position, state, row) : null;
    }

    /// <summary>Reads rows in slices, because a single one may have a meta of 256 KiB.</summary>
    /// <returns>Whether the range may have further rows.</returns>
    private bool Scan(byte[] from, byte[] toExclusive, int rowsMax)
    {
        _rows.Clear();
        if (!Jobs.Probe.HasPage(from, toExclusive, rowsMax))
        {
            return false;
        }

        // Index entries have no meta, and starting a slice costs as much as reading a hundred of them.
        var sliceRows = from[0] == RowSpace.Index ? rowsMax : SliceRows;
        while (true)
        {
            var (first, slice) = (_rows.Count, Math.Min(sliceRows, rowsMax - _rows.Count));
            var isCut = vnode.Store.ScanPage(from, toExclusive, slice, _rows);
            for (var i = first; i < _rows.Count; i++)
            {
                _bytesRead += _rows[i].Value.Length;
            }

            if (!isCut || _rows.Count - first < slice || _rows.Count == rowsMax || _bytesRead > BytesMax)
            {
                return isCut;
            }

            from = [.. _rows[^1].Key.Span, 0];
        }
    }
}
