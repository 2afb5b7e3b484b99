using System.Text;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Routing;

/// <summary>Narrows a list by the prefixes of its query. The vnodes apply a prefix of the ids within one collection.
/// Otherwise the list jumps over the rows that it leaves out, because keys are sorted.</summary>
internal sealed class ListFilter(PageQuery query, ListRange range, FeatureLevel level)
{
    /// <summary>A vnode reads up to this many rows in vain before the list jumps.</summary>
    private const int RowsMaxForIds = 8;
    private const int RowsMax = 32;

    /// <summary>It sorts after each byte of UTF-8.</summary>
    private const byte Last = 0xFF;

    /// <summary>Where each vnode's part begins; null until it is needed.</summary>
    private JobKey? _first;

    /// <summary>The prefix of the ids, if the vnodes apply the whole filter; otherwise null.</summary>
    public string? PrefixForVNodes =>
        range.Collection.Length > 0 && query.SkipCollectionPrefix is null && level >= FeatureLevel.SchedulePrefixes
            ? query.IdPrefix
            : null;

    /// <summary>Returns the filter of a query; null if the query lists everything.</summary>
    public static ListFilter? Of(PageQuery query, ListRange range, FeatureLevel level) =>
        query is { IdPrefix: null, SkipCollectionPrefix: null } ? null : new(query, range, level);

    /// <summary>Narrows the range that one vnode reads.</summary>
    public ListRange Narrow(ListRange part)
    {
        var first = _first ??= range.Collection.Length > 0 && query.IdPrefix is { } prefix
            ? Before(range.Collection, prefix)
            : default(JobKey);
        return part with
        {
            After = part.After < first ? first : part.After,
            RowsMax = query.IdPrefix is null || PrefixForVNodes is not null ? RowsMax : RowsMaxForIds,
        };
    }

    /// <summary>Keeps the matching items of a vnode's page, and moves its end to where the next match can be.</summary>
    public ListPage<TItem> Apply<TItem>(ListPage<TItem> page)
        where TItem : class, IListItem =>
        PrefixForVNodes is null ? new([.. page.Items.Where(item => Includes(item.Key))], JumpFrom(page.Next)) : page;

    private bool Includes(JobKey key) => query.Includes(key.Collection, key.Id);

    private JobKey JumpFrom(JobKey key)
    {
        if (key.IsEmpty || Includes(key))
        {
            return key;
        }

        if (query.IdPrefix is { } prefix && Before(key.Collection, prefix) is var first && key < first)
        {
            return first;
        }

        return range.Collection.Length > 0 ? default : PositionOf(key.Collection, [Last]);
    }

    /// <summary>Returns a position after all ids that sort before a prefix.</summary>
    private JobKey Before(string collection, string prefix)
    {
        var id = Encoding.UTF8.GetBytes(prefix);
        id[^1]--;
        return PositionOf(collection, [.. id, Last]);
    }

    private JobKey PositionOf(string collection, byte[] id)
    {
        byte[] bytes = [.. Encoding.UTF8.GetBytes($"{range.Database}\0{collection}\0"), .. id];
        var isValid = JobKey.TryDecode(bytes, out var key);
        Invariant.Require(isValid);
        return key;
    }
}
