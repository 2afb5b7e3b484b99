using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>Lists jobs, schedules or lanes, vnode by vnode and by id within a vnode. This order does not change
/// when jobs are created or deleted.</summary>
internal sealed class JobLister(IVNodes vnodes, ListFilter? filter = null)
{
    /// <summary>The maximum number of vnodes that are read in parallel.</summary>
    private const int AheadMax = 16;

    /// <summary>Few vnodes have a match for a prefix, so this many are read in parallel from the start.</summary>
    private const int AheadForPrefix = 64;

    /// <summary>After this number of rows, a page ends early, with a cursor.</summary>
    private const int RowsPerPageMax = 8_192;

    /// <summary>When the metas reach this size in bytes, the page ends after the current vnode's part.</summary>
    private const long BytesPerPage = 4 * 1024 * 1024;

    /// <summary>Reads up to <paramref name="limit"/> items, starting at the vnode <paramref name="from"/>.</summary>
    public async Task<ListedPage<TItem>> ReadAsync<TItem>(ListCall<TItem> call, int limit, int from)
        where TItem : class, IListItem
    {
        var (items, range) = (new List<TItem>(), call.Range);
        var (rowsLeft, bytesLeft) = (RowsPerPageMax, BytesPerPage);
        var rowsPerRead = (filter?.Narrow(range) ?? range).RowsMax;
        var vnodeCount = vnodes.Count;
        var ahead = new Queue<Task<JobAnswer>>();
        for (var vnode = from; vnode < vnodeCount; vnode++)
        {
            // The number of parallel reads doubles: if the first vnodes had few matching jobs, the next ones probably
            // have few too. Parallel reads share the bytes of one.
            var width = filter?.PrefixForVNodes is null ? Math.Min(vnode - from + 1, AheadMax) : AheadForPrefix;
            var reads = new List<(VNodeId, GroupCall)>();
            for (var asked = vnode + ahead.Count; asked < Math.Min(vnodeCount, vnode + width); asked++)
            {
                reads.Add((new VNodeId(asked), CallOf(range.After, range.BytesMax / width)));
                range = range with { After = default };
            }

            vnodes.AskVNodes(reads).ForEach(ahead.Enqueue);
            var answer = await ahead.Dequeue();
            while (answer.BodyOf(call) is { } read)
            {
                var page = filter?.Apply(read) ?? read;
                var taken = Math.Min(page.Items.Count, limit - items.Count);
                items.AddRange(page.Items.Take(taken));
                var next = taken < page.Items.Count ? items[^1].Key : page.Next;
                rowsLeft -= next.IsEmpty ? rowsPerRead / 4 : rowsPerRead;
                bytesLeft -= page.Items.Sum(static item => (long)item.PayloadBytes);
                if (items.Count >= limit || rowsLeft <= 0 || bytesLeft <= 0)
                {
                    return new(items, NextOf(vnode, next, vnodeCount), ErrorCode.None);
                }

                if (next.IsEmpty)
                {
                    break;
                }

                answer = await vnodes.AskAsync(new VNodeId(vnode), CallOf(next, range.BytesMax));
            }

            if (answer.Body is null)
            {
                return new(items, null, answer.Code);
            }
        }

        return new(items, null, ErrorCode.None);

        GroupCall CallOf(JobKey after, int bytesMax)
        {
            var part = range with { After = after, ItemsMax = limit - items.Count, BytesMax = bytesMax };
            return call with { Range = filter?.Narrow(part) ?? part };
        }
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
