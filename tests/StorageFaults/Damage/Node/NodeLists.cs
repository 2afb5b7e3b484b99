using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A page of one vnode. <paramref name="Numbered"/> is the highest log index in any of its versions.</summary>
internal sealed record ListedPage<TItem>(VNodeId VNode, IReadOnlyList<TItem> Items, LogIndex Numbered);

internal static class NodeLists
{
    /// <summary>Reads all pages of a list from each vnode.</summary>
    public static List<ListedPage<TItem>> ListAll<TItem>(this TrialNode node, Func<ListRange, ListCall<TItem>> callFor)
        where TItem : class, IListItem
    {
        var pages = new List<ListedPage<TItem>>();
        foreach (var group in TrialMachine.Groups.Where(static group => !group.IsSystem))
        {
            var after = default(JobKey);
            do
            {
                var call = callFor(new ListRange("", "") { After = after });
                var answer = node.Call(group, call);
                var page = answer.BodyOf(call)
                    ?? throw new InvariantViolationException($"Group {group} refuses a list: {answer.Code}.");
                pages.Add(new ListedPage<TItem>(group.VNode, page.Items, answer.Offset));
                after = page.Next;
            }
            while (!after.IsEmpty);
        }

        return pages;
    }
}
