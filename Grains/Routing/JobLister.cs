using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>Lists the jobs of a collection, vnode by vnode and by id within a vnode. This order does not change when
/// jobs are created or deleted.</summary>
internal sealed class JobLister(IVNodes vnodes)
{
    /// <summary>The maximum number of vnodes that are read in parallel.</summary>
    private const int AheadMax = 16;

    /// <summary>After this number of rows, a page ends early, with a cursor.</summary>
    private const int RowsPerPageMax = 8_192;

    /// <summary>When the metas reach this size in bytes, the page ends after the current vnode's part.</summary>
    private const long BytesPerPage = 4 * 1024 * 1024;

    /// <summary>Reads up to <paramref name="limit"/> jobs, starting at the vnode <paramref name="from"/>.</summary>
    public async Task<ListedPage> ReadAsync(JobListRequest request, int limit, int from)
    {
        var jobs = new List<JobView>();
        var (rowsLeft, bytesLeft) = (RowsPerPageMax, BytesPerPage);
        var vnodeCount = vnodes.Count;
        var ahead = new Queue<Task<JobAnswer>>();
        for (var vnode = from; vnode < vnodeCount; vnode++)
        {
            // The number of parallel reads doubles: if the first vnodes had few matching jobs, the next ones probably
            // have few too.
            var width = Math.Min(vnode - from + 1, AheadMax);
            for (var asked = vnode + ahead.Count; asked < vnodeCount && ahead.Count < width; asked++)
            {
                ahead.Enqueue(vnodes.ListAsync(new VNodeId(asked), request with { JobsMax = limit - jobs.Count }));
                request = request with { After = default };
            }

            var answer = await ahead.Dequeue().ConfigureAwait(false);
            while (answer.Page is { } page)
            {
                var taken = Math.Min(page.Jobs.Count, limit - jobs.Count);
                jobs.AddRange(page.Jobs.Take(taken));
                var next = taken < page.Jobs.Count ? jobs[^1].Key : page.Next;
                rowsLeft -= next.IsEmpty ? request.RowsMax / 4 : request.RowsMax;
                bytesLeft -= page.Jobs.Sum(static job => (long)job.Content.Meta.Length + job.Row.Length);
                if (jobs.Count >= limit || rowsLeft <= 0 || bytesLeft <= 0)
                {
                    return new ListedPage(jobs, NextOf(vnode, next, vnodeCount), ErrorCode.None);
                }

                if (next.IsEmpty)
                {
                    break;
                }

                var more = request with { After = next, JobsMax = limit - jobs.Count };
                answer = await vnodes.ListAsync(new VNodeId(vnode), more).ConfigureAwait(false);
            }

            if (answer.Page is null)
            {
                return new ListedPage(jobs, null, answer.Code);
            }
        }

        return new ListedPage(jobs, null, ErrorCode.None);
    }

    private static ListCursor? NextOf(int vnode, JobKey next, int vnodeCount)
    {
        if (!next.IsEmpty)
        {
            return new ListCursor(vnode, next);
        }

        return vnode + 1 < vnodeCount ? new ListCursor(vnode + 1, default) : null;
    }
}
