using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>Reads a whole range of a store, one page at a time. The caller may change rows meanwhile.</summary>
internal static class RowPages
{
    private const int RowsMax = 256;

    /// <summary>Returns the rows whose keys begin with a byte in the range, without tombstones.</summary>
    public static IEnumerable<StoredRow> Read(IRowStore store, byte firstSpace, byte lastSpace)
    {
        byte[] from = [firstSpace];
        byte[] end = [(byte)(lastSpace + 1)];
        for (var hasMore = true; hasMore;)
        {
            var page = new List<StoredRow>();
            hasMore = store.ScanPage(from, end, RowsMax, page);
            foreach (var row in page.FindAll(static row => !row.IsDeleted))
            {
                yield return row;
            }

            from = page is [.., var last] ? [.. last.Key.Span, 0] : from;
        }
    }

    public static IEnumerable<StoredRow> Read(IRowStore store, byte space) => Read(store, space, space);

    public static IEnumerable<StoredRow> ReadAll(IRowStore store) => Read(store, 0, byte.MaxValue - 1);

    public static void Copy(IRowStore from, IRowStore to)
    {
        foreach (var row in ReadAll(from))
        {
            to.Put(row.Key.Span, row.Value.Span);
        }
    }
}
