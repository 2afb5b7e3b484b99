using TimeMachine.Core.Jobs;

namespace TimeMachine.Storage.JobStore;

/// <summary>The beginnings of a schedule's key that end with one of the first colons of its id, as in
/// <c>order:42:</c>. Filters hold them beside the keys. A list by such a prefix asks each vnode, and then reads only
/// the segments and memtables that may have a match.</summary>
/// <remarks>Stored filters depend on this rule: docs/formats/job-store.md.</remarks>
internal static class IdPrefixes
{
    private const byte Colon = (byte)':';
    private const int PerKeyMax = 3;

    public static bool MayHaveAny(ReadOnlySpan<byte> key) => key is [RowSpace.Schedules, ..];

    public static void AddTo(KeyFilter filter, ReadOnlySpan<byte> key)
    {
        if (!MayHaveAny(key))
        {
            return;
        }

        var end = key.LastIndexOf((byte)0) + 1;
        for (var count = 0; count < PerKeyMax && key[end..].IndexOf(Colon) is >= 0 and var colon; count++)
        {
            end += colon + 1;
            filter.Add(KeyFilter.HashOf(key[..end]));
        }
    }

    /// <summary>Returns the hash of a prefix, if a range has exactly the keys with that prefix. Otherwise null.
    /// </summary>
    public static ulong? HashOf(KeyRange range)
    {
        if (range is not { From: [RowSpace.Schedules, .., Colon], ToExclusive: [.., Colon + 1] to })
        {
            return null;
        }

        // Zero bytes end the database and the collection, whose names may have colons too.
        var from = range.From.AsSpan();
        var isPrefix = from[..^1].SequenceEqual(to.AsSpan(..^1)) && from.Count((byte)0) == 2
            && from[from.LastIndexOf((byte)0)..].Count(Colon) <= PerKeyMax;
        return isPrefix ? KeyFilter.HashOf(from) : null;
    }
}
