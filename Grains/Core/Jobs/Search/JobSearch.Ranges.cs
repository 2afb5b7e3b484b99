using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Search;

/// <content>Reads the ordered ranges: the due index, the index by state and tag, and the open claims.</content>
internal sealed partial class JobSearch
{
    private const int RankBytes = 8;

    /// <summary>The counters that a step reads to find the next hour with jobs. Some may be tombstones.</summary>
    private const int HourRows = 16;

    /// <summary>The wanted states, without those whose counters are zero; null before the first step.</summary>
    private StateSet? _statesPresent;

    /// <returns>The position up to which the candidates are complete.</returns>
    private JobPosition ReadRanges()
    {
        var states = _statesPresent ??= FindStatesPresent();
        var unfinished = states.Intersect(StateSet.Unfinished);
        if (Position < JobPosition.FirstFinished && !unfinished.IsEmpty)
        {
            var (from, to) = (new JobPosition(filter.Due.From.Value, default), filter.Due.To.Value);
            if (ReadStates(unfinished, from, to) is { } reached)
            {
                return reached;
            }

            if (_candidates.Count >= RowsMin && states != unfinished)
            {
                return JobPosition.FirstFinished;
            }
        }

        var first = new JobPosition(JobPosition.RankOfFinished(filter.Finished.To) + 1, default);
        var endRank = JobPosition.RankOfFinished(filter.Finished.From) + 1;
        return ReadStates(states.Intersect(StateSet.Finished), first, endRank) ?? JobPosition.End;
    }

    private StateSet FindStatesPresent()
    {
        var scan = CounterScan.Of(vnode.Store, Jobs, filter);
        var present = StateSet.Of(JobState.Claimed);
        foreach (var row in scan.Read())
        {
            if (JobCounters.CountOf(row) != 0)
            {
                present = present.With(CounterScan.StateOf(row));
            }
        }

        return scan.IsAtEnd ? _matcher.States.Intersect(present) : _matcher.States;
    }

    /// <returns>The position up to which all ranges were read; null if all were read to their ends.</returns>
    private JobPosition? ReadStates(StateSet states, JobPosition from, long endRank)
    {
        from = JobPosition.Max(from, Position);
        JobPosition? reached = null;
        foreach (var state in states.ToList())
        {
            var range = new Range(from, reached?.Rank + 1 ?? endRank);
            reached = Lower(reached, state == JobState.Claimed ? ReadClaims(range) : ReadIndex(state, range));
            if (state == JobState.Scheduled && filter.Tags.IsEmpty)
            {
                reached = Lower(reached, ReadDue(range));
            }
        }

        return reached;
    }

    private static JobPosition? Lower(JobPosition? left, JobPosition? right) =>
        left is null || right < left ? right : left;

    private JobPosition? ReadClaims(Range range)
    {
        foreach (var claim in Jobs.Claims)
        {
            var position = new JobPosition(claim.Place.Due.Value, claim.Key);
            var isInRange = position > range.After && position.Rank < range.EndRank;
            Add(new FoundJob(position, JobState.Claimed, null), isInRange && _matcher.MatchesKey(claim.Key.Bytes));
        }

        return null;
    }

    private JobPosition? ReadDue(Range range)
    {
        range = range with { After = JobPosition.Max(range.After, new JobPosition(vnode.DueFloor.Value, default)) };
        var isCut = ScanRange([RowSpace.Due], FromFirstHourWithJobs(range), skippedKeyBytes: 0, _rowsPerRange);
        foreach (var stored in _rows)
        {
            if (!stored.IsDeleted && _matcher.MatchesKey(stored.Key.Span[(1 + RankBytes)..]))
            {
                var (position, row) = (PositionOf(stored, 1, []), JobTable.Decode(stored.Value));
                var isScheduled = row.State == JobState.Scheduled && !Jobs.IsClaimed(position.Key);
                Add(new FoundJob(position, JobState.Scheduled, row), isScheduled);
            }
        }

        return isCut ? WithoutForeignKey(PositionOf(_rows[^1], 1, [])) : null;
    }

    /// <summary>The due index has the jobs of all databases. So a search skips the hours in which its database has
    /// none. The range is empty if the probe misses.</summary>
    private Range FromFirstHourWithJobs(Range range)
    {
        const long HourMs = JobCounters.HourMs;
        byte[] prefix = [RowSpace.Counters, JobCounters.ByHour, .. _matcher.Database];
        byte[] from = [.. prefix, .. RowKeys.Ordered(new UnixMs(range.After.Rank / HourMs * HourMs))];
        if (!Jobs.Index.Counters.TryFlush())
        {
            return range with { After = JobPosition.End };
        }

        var isCut = Scan(from, RowKeys.After(prefix), HourRows);
        var first = _rows.FindIndex(static row => JobCounters.CountOf(row) != 0);
        if (first < 0 && !isCut)
        {
            return range with { After = JobPosition.End };
        }

        var hour = RowKeys.ReadDue(_rows[first < 0 ? ^1 : first].Key.Span, prefix.Length);
        return range with { After = JobPosition.Max(range.After, new JobPosition(hour.Value, default)) };
    }

    /// <summary>Clients get positions as cursors, so a position must not name another database's job. The same jobs
    /// of this database precede the given and the returned position.</summary>
    private JobPosition WithoutForeignKey(JobPosition position)
    {
        // Names have no control characters, so this one precedes them all.
        const string First = "\u0001";
        var key = position.Key.Bytes;
        return key.StartsWith(_matcher.Database) ? position
            : key.SequenceCompareTo(_matcher.Database) > 0 ? new JobPosition(position.Rank + 1, default)
            : position with { Key = JobKey.Of(filter.Database, First, First) };
    }

    /// <summary>Each tag's entries include all matching jobs. So a step reads a page of each, and keeps the page that
    /// reaches furthest. That tag is the rarest in this part of the order.</summary>
    private JobPosition? ReadIndex(JobState state, Range range)
    {
        if (filter.Tags.IsEmpty)
        {
            return ReadEntries(state, tag: [], range);
        }

        var first = _candidates.Count;
        var furthest = default(JobPosition);
        foreach (var tag in filter.Tags)
        {
            var own = _candidates.Count;
            var reached = ReadEntries(state, tag, range);
            if (reached <= furthest)
            {
                _candidates.RemoveRange(own, _candidates.Count - own);
                continue;
            }

            _candidates.RemoveRange(first, own - first);
            if (reached is null)
            {
                return null;
            }

            furthest = reached.Value;
        }

        return furthest;
    }

    private JobPosition? ReadEntries(JobState state, ReadOnlySpan<byte> tag, Range range)
    {
        var prefix = JobIndex.PrefixOf(_matcher.Database, tag, state);
        var rowsMax = Math.Max(1, _rowsPerRange / Math.Max(1, filter.Tags.Count));
        var isCut = ScanRange(prefix, range, _matcher.Database.Length, rowsMax);
        foreach (var stored in _rows)
        {
            var isWanted = !stored.IsDeleted
                && _matcher.MatchesName(stored.Key.Span[(prefix.Length + RankBytes)..])
                && !Jobs.Floors.IsBelowFloor(stored.Key.Span, stored.Value.Span)
                && (filter.Route.IsEmpty || JobIndex.RouteIdOf(stored.Value.Span).SequenceEqual(filter.Route.IdBytes));
            _wastedCount += isWanted ? 0 : 1;
            if (isWanted)
            {
                var position = PositionOf(stored, prefix.Length, _matcher.Database);
                Add(new FoundJob(position, state, null), !Jobs.IsClaimed(position.Key));
            }
        }

        return isCut ? PositionOf(_rows[^1], prefix.Length, _matcher.Database) : null;
    }

    /// <summary>Scans rows whose keys are a prefix, a rank, and a job's key without its first bytes.</summary>
    /// <returns>Whether the range may have further rows.</returns>
    private bool ScanRange(byte[] prefix, Range range, int skippedKeyBytes, int rowsMax)
    {
        _rows.Clear();
        if (range.After.Rank >= range.EndRank)
        {
            return false;
        }

        // A client may send a cursor of another database.
        var (rank, key) = (range.After.Rank, range.After.Key);
        var isOwn = !key.IsEmpty && key.Bytes.StartsWith(_matcher.Database.AsSpan(0, skippedKeyBytes));
        rank += !isOwn && key.Bytes.SequenceCompareTo(_matcher.Database) > 0 ? 1 : 0;
        byte[] from = [.. prefix, .. RowKeys.Ordered(new UnixMs(rank))];
        if (isOwn)
        {
            from = [.. from, .. key.Bytes[skippedKeyBytes..], 0];
        }

        return Scan(from, [.. prefix, .. RowKeys.Ordered(new UnixMs(range.EndRank))], rowsMax);
    }

    private static JobPosition PositionOf(in StoredRow row, int prefixBytes, ReadOnlySpan<byte> database)
    {
        var rest = row.Key.Span[(prefixBytes + RankBytes)..];
        var key = database.IsEmpty ? RowKeys.JobOf(rest) : RowKeys.JobOf([.. database, .. rest]);
        return new JobPosition(RowKeys.ReadDue(row.Key.Span, prefixBytes).Value, key);
    }

    private readonly record struct Range(JobPosition After, long EndRank);
}
