using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.ValueGeneration;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Keeps the ids of the entries of a job or a lane in the order of saving, if the application generates them.
/// </summary>
/// <remarks>With <c>UseHiLo</c>, each process takes ids from its own block, so a later entry can get a lower id. Such a
/// table cannot generate ids without a migration. The entry therefore skips the rest of the block: the next block is
/// above all ids in use.</remarks>
internal static class OutboxIds
{
    /// <summary>The save fails if a generator stays below the stored ids for this many values.</summary>
    private const int SkippedIdsMax = 1_000_000;

    /// <summary>Raises the ids of new entries above those of the stored entries. It runs no query if the database
    /// generates the ids.</summary>
    public static void PlaceAfterStored(DbContext context, IEnumerable<OutboxEntry> added)
    {
        var ids = added.Select(entry => context.Entry(entry).Property(static row => row.Id))
            .OrderBy(static id => id.CurrentValue).ToList();
        if (ids.Count == 0 || FindGenerator(ids[0]) is not { GeneratesTemporaryValues: false } generator)
        {
            return;
        }

        var lastId = ReadLastId(context);
        foreach (var id in ids)
        {
            if (id.CurrentValue < lastId)
            {
                id.CurrentValue = NextAbove(lastId, id.EntityEntry, generator);
            }

            // A raised entry must not overtake the entries that were added after it.
            lastId = id.CurrentValue;
        }
    }

    /// <summary>No index finds the entries of a lane, and a tenant's job has two ids. So the highest id of the table
    /// stands for all related entries.</summary>
    private static long ReadLastId(DbContext context) =>
        context.Set<OutboxEntry>().IgnoreQueryFilters().Max(static stored => (long?)stored.Id) ?? 0;

    /// <summary>The id's value does not show who generates it: after a save that is not accepted, it is the one that
    /// the database has given.</summary>
    private static ValueGenerator? FindGenerator(PropertyEntry id)
    {
        var entry = id.EntityEntry;
        var selector = entry.Context.GetService<IValueGeneratorSelector>();
        return selector.TrySelect(id.Metadata, entry.Metadata, out var generator) ? generator : null;
    }

    private static long NextAbove(long lastId, EntityEntry entry, ValueGenerator generator)
    {
        for (var skipped = 0; skipped < SkippedIdsMax; skipped++)
        {
            if (generator.Next(entry) is long next && next > lastId)
            {
                return next;
            }
        }

        throw new InvalidOperationException(
            $"The generator of OutboxEntry.Id does not reach the stored id {lastId}, so the changes of a job would "
            + "take effect in the wrong order. Let the database generate this column.");
    }
}
