namespace TimeMachine.Core.Jobs.Search;

/// <content>Reads a small database, collection or range of ids as a whole. In the ordered ranges, its jobs may lie
/// between millions of others.</content>
internal sealed partial class JobSearch
{
    /// <summary>The due index mixes all databases, and the other ranges mix all collections.</summary>
    private bool _readsIds =
        filter.Collection.Length > 0 || (filter.Tags.IsEmpty && filter.States.Contains(JobState.Scheduled));

    /// <returns>False if there are too many ids.</returns>
    private bool TryReadIds()
    {
        _readsIds = _readsIds && TryScanIds();
        if (!_readsIds)
        {
            _candidates.Clear();
        }

        return _readsIds;
    }

    private bool TryScanIds()
    {
        var (idsMax, rowsPerScan) = (2 * RowsMax, RowsMax / 4);
        byte[] from = [RowSpace.Jobs, .. _matcher.KeyPrefix];
        var end = RowKeys.After(from);
        for (var count = 0; count < idsMax && _bytesRead <= BytesMax; count += rowsPerScan)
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

            from = [.. _rows[^1].Key.Span, 0];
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
