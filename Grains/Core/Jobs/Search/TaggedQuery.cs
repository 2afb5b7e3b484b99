using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>Answers <see cref="QueryKind.Tagged"/>, in pieces like <see cref="QueryRun"/>.</summary>
internal sealed class TaggedQuery(ApplyContext vnode, VNodeQuery query)
{
    /// <summary>All steps of the search run in one piece, so no job can move past it.</summary>
    private const int JobStepsMax = 5;

    /// <summary>The search starts again after each fetch, at most this many times.</summary>
    private const int FetchesMax = 32;

    private const int SchedulesPerPiece = 32;
    private const int SchedulePiecesMax = 512;

    private JobFilter Filter => query.Filter;

    private ScheduleTags Tags => vnode.Schedules.Tags;

    public IEnumerable<QueryResult?> Steps()
    {
        var result = new QueryResult();
        var prefix = RowKeys.CollectionPrefix(RowSpace.Schedules, Filter.Database, Filter.Collection);
        var from = vnode.Schedules.Count == 0 ? null : prefix;
        for (var piece = 0; from is not null && Tags.MayHave(Filter.Database, Filter.Tags); piece++)
        {
            if (piece == SchedulePiecesMax)
            {
                result = result with { GroupsReached = Filter.Database };
                break;
            }

            if (piece < SchedulePiecesMax / 2 && Tags.Unread is not null)
            {
                var unread = Tags.Unread;
                var rows = ReadSchedules(ref unread, [RowSpace.Schedules + 1]);
                Tags.Fill(rows, unread);
            }
            else if (ReadSchedules(ref from, RowKeys.After(prefix)).Find(CreatesMatches) is { Row: not null } found)
            {
                result = result with { Groups = [new CountedGroup(found.Key.Collection, [])] };
                from = null;
            }

            yield return null;
        }

        var jobs = FindJobs();
        for (var fetch = 0; vnode.Jobs.Probe.HasMissed && fetch < FetchesMax; fetch++)
        {
            yield return null;
            jobs = FindJobs();
        }

        yield return jobs is null ? result with { Reached = default } : result with { Jobs = jobs };
    }

    private bool CreatesMatches((JobKey Key, ScheduleRow Row) schedule) =>
        schedule.Row is { State: ScheduleState.Paused } or { State: ScheduleState.Active, Next.Value: not 0 }
        && schedule.Row.Definition.Content.Tags.ContainsAll(Filter.Tags)
        && (Filter.Route.IsEmpty || Filter.Route == schedule.Row.Definition.Content.Route);

    /// <summary>Reads a page, and advances <paramref name="from"/> past it, or sets it to null at the end. If the probe
    /// misses, it is left unchanged.</summary>
    private List<(JobKey Key, ScheduleRow Row)> ReadSchedules(ref byte[]? from, byte[] end)
    {
        var rows = new List<StoredRow>();
        if (vnode.Jobs.Probe.HasPage(from!, end, SchedulesPerPiece))
        {
            from = vnode.Store.ScanPage(from, end, SchedulesPerPiece, rows) ? [.. rows[^1].Key.Span, 0] : null;
        }

        return rows.FindAll(static row => !row.IsDeleted)
            .ConvertAll(static row => (RowKeys.JobOf(row.Key.Span[1..]), ScheduleTable.Decode(row.Value)));
    }

    /// <returns>Null if there may be further jobs.</returns>
    private List<JobView>? FindJobs()
    {
        var search = new JobSearch(vnode, Filter, after: default, needsRows: true) { ReadsIds = false };
        var (found, jobs) = (new List<FoundJob>(), new List<JobView>());
        for (var step = 0; step < JobStepsMax && jobs.Count < query.Limit && !search.IsAtEnd; step++)
        {
            found.Clear();
            search.Step(query.Limit - jobs.Count, found, metaBytesMax: JobContent.MetaBytesMax);
            if (vnode.Jobs.Probe.HasMissed)
            {
                return null;
            }

            found.ForEach(job => jobs.Add(
                vnode.Jobs.ViewOf(job.Key, job.Row!) with { Content = job.Row!.Content.WithoutBody(), Attempts = [] }));
        }

        return search.IsAtEnd ? jobs : null;
    }
}
