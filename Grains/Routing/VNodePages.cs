using System.Globalization;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;

namespace TimeMachine.Grains.Routing;

/// <summary>Reads the pages of a backup that come from the vnodes. An empty database stands for all.</summary>
internal sealed class VNodePages(IVNodes vnodes, string database)
{
    public async Task<BackupReply> ReadAsync(BackupCursor position)
    {
        var after = default(JobKey);
        if (!position.After.IsEmpty && !JobKey.TryDecode(position.After.Span, out after))
        {
            return new BackupReply { Error = PageRules.BadCursor };
        }

        if (position.VNode < vnodes.Count)
        {
            return await ReadJobsAsync(new VNodeId(position.VNode), after);
        }

        var firstOfLanes = BackupCursor.FirstOfLanes(vnodes.Count);
        return position.VNode < firstOfLanes
            ? await ReadSchedulesAsync(position, after)
            : await ReadLanesAsync(new VNodeId(position.VNode - firstOfLanes), after, jobs: []);
    }

    private static BackupReply Refused(ErrorCode code) => new() { Error = Replies.ErrorOf(code) };

    private static BackupCursor CursorOf(int number, JobKey after) => new(number, after.Bytes.ToArray());

    private static BackupReply ReplyOf(
        IReadOnlyList<BackupRow> jobs, byte[] data, LogIndex offset, BackupCursor next) => new()
        {
            Kind = "jobs",
            Count = jobs.Count,
            Data = data,
            DueMs = [.. jobs.Where(IsUnfinished).Select(static job => job.Due.Value)],
            Offset = offset.Value,
            Cursor = next.Encode(),
        };

    private static bool IsUnfinished(BackupRow job) =>
        job.State is JobState.Scheduled or JobState.Claimed or JobState.Retrying;

    private ListRange RangeAfter(JobKey after) => new(database, Collection: "")
    {
        After = after,
        RowsMax = ListRange.RowsMaxMax,
        ItemsMax = ListRange.RowsMaxMax,
    };

    private async Task<BackupReply> ReadSchedulesAsync(BackupCursor position, JobKey after)
    {
        var vnode = position.VNode - BackupCursor.FirstOfSchedules(vnodes.Count);
        var call = new ListSchedules { Range = RangeAfter(after) };
        var answer = await vnodes.AskAsync(new VNodeId(vnode), call);
        if (answer.BodyOf(call) is not { } page)
        {
            return Refused(answer.Code);
        }

        var following = vnode == vnodes.Count - 1 ? 0 : position.VNode + 1;
        return new BackupReply
        {
            Kind = "schedules",
            Count = page.Items.Count,
            Data = BackupPage.Encode(page.Items),
            Offset = answer.Offset.Value,
            Cursor = CursorOf(page.Next.IsEmpty ? following : position.VNode, page.Next).Encode(),
        };
    }

    private async Task<BackupReply> ReadJobsAsync(VNodeId vnode, JobKey after)
    {
        var call = new ListBackupRows { Range = RangeAfter(after) };
        var answer = await vnodes.AskAsync(vnode, call);
        if (answer.BodyOf(call) is not { } page)
        {
            return Refused(answer.Code);
        }

        if (page.Next.IsEmpty)
        {
            return await ReadLanesAsync(vnode, after: default, page.Items);
        }

        var data = BackupPage.Encode(page.Items, vnode);
        return ReplyOf(page.Items, data, answer.Offset, CursorOf(vnode.Value, page.Next));
    }

    /// <summary>The lanes with fixed limits begin in the vnode's last page of jobs.</summary>
    private async Task<BackupReply> ReadLanesAsync(VNodeId vnode, JobKey after, IReadOnlyList<BackupRow> jobs)
    {
        var call = new ListFixedLanes { Range = RangeAfter(after) };
        var answer = await vnodes.AskAsync(vnode, call);
        if (answer.BodyOf(call) is not { } page)
        {
            return Refused(answer.Code);
        }

        var number = vnode.Value + (page.Next.IsEmpty ? 1 : BackupCursor.FirstOfLanes(vnodes.Count));
        var data = BackupPage.Encode(jobs, vnode, page.Items);
        var reply = ReplyOf(jobs, data, answer.Offset, CursorOf(number, page.Next));
        return page.Next.IsEmpty ? await AddLossesAsync(vnode, reply) : reply;
    }

    /// <summary>The losses are read after all rows of the vnode, so they include each one that the backup has met.
    /// </summary>
    private async Task<BackupReply> AddLossesAsync(VNodeId vnode, BackupReply last)
    {
        var keys = Enumerable.InfiniteSequence(start: 0, step: 1)
            .Select(static i => JobKey.Of("backup", "losses", i.ToString(CultureInfo.InvariantCulture)));
        var call = new GetLosses { Key = keys.First(key => ShardMap.VNodeOf(key, vnodes.Count) == vnode) };
        var answer = await vnodes.AskAsync(vnode, call);
        return answer.BodyOf(call) is { } lost ? last with { LossTimesMs = [.. lost.TimesMs] } : Refused(answer.Code);
    }
}
