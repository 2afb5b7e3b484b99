using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Asks a vnode for a page of its rows, in the order of their keys. The result's offset is the highest
/// log index in any version of the vnode.</summary>
public abstract record ListCall<TItem> : LongRead, IReturns<ListPage<TItem>>
    where TItem : class, IListItem
{
    /// <summary>A row that is not in memory may take a tenth of a millisecond or more.</summary>
    private const int RowsPerTurn = 32;

    public required ListRange Range { get; init; }

    internal sealed override string Owner => Range.Database;

    /// <summary>The <see cref="RowSpace"/> to list.</summary>
    private protected abstract byte Space { get; }

    /// <summary>The beginning of each id in the list; empty for any.</summary>
    private protected virtual string Prefix => "";

    /// <summary>Whether the page ends before an item that would exceed its bytes, even if it is then empty.</summary>
    private protected virtual bool LeavesOutLarge => false;

    public sealed override IEnumerable<JobAnswer?> Read(JobStateMachine vnode)
    {
        var (items, after, rowsLeft, bytes) = (new List<TItem>(), Range.After, Range.RowsMax, 0L);
        while (true)
        {
            var rowCount = Math.Min(rowsLeft, RowsPerTurn);
            var start = after;
            var found = vnode.ListKeys(Space, Range.Database, Range.Collection, start, rowCount, Prefix);
            if (found is not var (keys, isCut))
            {
                yield return null;
                continue;
            }

            after = isCut ? keys[^1] : default;
            rowsLeft -= keys.Count;
            for (var i = 0; i < keys.Count; i++)
            {
                var key = keys[i];
                if (!HasRow(vnode, key))
                {
                    var aheadCount = Math.Clamp(Range.ItemsMax - items.Count, 1, vnode.VNode.Probe.AheadCount);
                    keys[(i + 1)..Math.Min(keys.Count, i + aheadCount)].ForEach(next => HasRow(vnode, next));
                    yield return null;
                }

                if (Find(vnode, key) is not { } item)
                {
                    continue;
                }

                bytes += item.PayloadBytes;
                if (LeavesOutLarge && bytes > Range.BytesMax)
                {
                    after = i > 0 ? keys[i - 1] : start;
                    rowsLeft = 0;
                    break;
                }

                items.Add(item);
                if (items.Count >= Range.ItemsMax || bytes >= Range.BytesMax)
                {
                    after = key;
                    rowsLeft = 0;
                    break;
                }
            }

            if (after.IsEmpty || rowsLeft == 0)
            {
                var page = new ListPage<TItem>(items, after);
                yield return new JobAnswer(ErrorCode.None) { Body = page, Offset = vnode.Numbered };
                yield break;
            }

            yield return null;
        }
    }

    internal override void WriteFields(ByteWriter writer) => Range.Write(writer);

    /// <returns>Null if the row is deleted, or the list leaves it out.</returns>
    private protected abstract TItem? Find(JobStateMachine vnode, JobKey key);

    /// <summary>Returns whether <see cref="Find"/> needs no disk.</summary>
    private protected virtual bool HasRow(JobStateMachine vnode, JobKey key) => vnode.VNode.Probe.HasJob(key);
}
