namespace TimeMachine.Core.Jobs.Search;

/// <content>Reads a small database, collection or range of ids as a whole. In the ordered ranges, its jobs may lie
/// between millions of others.</content>
internal sealed partial class JobSearch
{
    /// <summary>Whether the steps read ids; null until that is decided.</summary>
    private bool? _readsIds;

    /// <summary>The index entries that the steps have read in vain, such as tombstones and those of other collections.
    /// </summary>
    private int _wastedCount;

    /// <summary>Set it to false if the search must end within a few steps. Reading ids takes more steps, because
    /// each job then needs a lookup.</summary>
    public bool? ReadsIds { init => _readsIds = value; }

    private int IdsMax => 2 * RowsMax;

    /// <summary>A tag usually has fewer jobs than a collection, and its entries are cheaper to read than rows. So a
    /// search uses them until many of them have not matched.</summary>
    private bool PrefersTags => !filter.Tags.IsEmpty && filter.IdPrefix.Length == 0 && _wastedCount < RowsMax / 2;

    /// <returns>False if the ranges must be read instead.</returns>
    private bool TryReadIds()
    {
        if (_readsIds is null && PrefersTags)
        {
            return false;
        }

        _readsIds = (_readsIds ?? ShouldTryIds()) && TryScanIds();
        if (_readsIds == false)
        {
            _candidates.Clear();
        }

        return _readsIds.Value;
    }

    /// <summary>The due index mixes all databases, and the other ranges mix all collections and ids.</summary>
    private bool ShouldTryIds()
    {
        var readsDueIndex = filter.Tags.IsEmpty && filter.States.Contains(JobState.Scheduled);
        return filter.IdPrefix.Length > 0 || ((filter.Collection.Length > 0 || readsDueIndex) && CountIds() < IdsMax);
    }

    /// <summary>Returns a lower bound of the number of jobs in the collection or database.</summary>
    private long CountIds()
    {
        var count = 0L;
        CounterScan.Of(vnode.Store, Jobs, filter with { Route = default }).Read()
            .ForEach(row => count += JobCounters.CountOf(row));
        return count;
    }

    private bool TryScanIds()
    {
        // A prefix in all collections needs two scans for each large collection, so these scans are short.
        var rowsPerScan = filter is { Collection.Length: 0, IdPrefix.Length: > 0 } ? RowsMin : RowsMax / 4;
        byte[] from = [RowSpace.Jobs, .. _matcher.KeyPrefix];
        var end = RowKeys.After(from);
        for (var count = 0; count < IdsMax && _bytesRead <= BytesMax; count += rowsPerScan)
        {
            var isCut = Scan(from, end, rowsPerScan);
            foreach (var stored in _rows)
            {
                if (!stored.IsDeleted && _matcher.MatchesKey(stored.Key.Span[1..]))
                {
                    AddById(RowKeys.JobOf(stored.Key.Span[1..]), stored.Value);
                }
            }

            if (!isCut)
            {
                return true;
            }

            from = [RowSpace.Jobs, .. _matcher.NextPossibleKey(_rows[^1].Key.Span[1..])];
        }

        return false;
    }

    private void AddById(JobKey key, ReadOnlyMemory<byte> value)
    {
        if (JobPlace.TryRead(value.Span, out var place))
        {
            // Only the row has the state.
            var isWanted = !_matcher.States.Intersect(StateSet.Unfinished).IsEmpty && filter.Due.Contains(place.Due);
            Add(new FoundJob(new JobPosition(place.Due.Value, key), default, null), isWanted);
            return;
        }

        var row = JobTable.Decode(value);
        Add(new FoundJob(JobPosition.Of(key, row), row.State, row), !Jobs.IsGone(row));
    }

    private void Add(FoundJob job, bool isWanted)
    {
        if (isWanted && job.Position > Position)
        {
            _candidates.Add(job);
        }
    }
}
