using System.Globalization;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Stores a lane at the end of <see cref="OutboxEntry.Tags"/>, so that the table needs no migration.</summary>
/// <remarks>The mark is not a valid name of a tag, so no tag can be taken for it.</remarks>
internal static class OutboxLanes
{
    private const string Mark = "{lane}=";
    private const string NoConcurrency = "c";
    private const string NoGap = "g";
    private const int ConcurrencyMax = 64;
    private static readonly TimeSpan GapMax = TimeSpan.FromDays(30);

    /// <summary>Returns the tags and the lane's limits, such as <c>region=eu,{lane}=1;500</c>. The id has the key.
    /// </summary>
    /// <remarks>A limit that the caller has not named is stored as its default, and a third part lists such limits, as
    /// in <c>{lane}=1;0;cg</c>.</remarks>
    /// <exception cref="ArgumentException">The cluster would refuse the limits.</exception>
    public static string? Join(string? tags, JobLane? lane)
    {
        if (lane is null)
        {
            return tags;
        }

        var concurrency = lane.Concurrency ?? 1;
        var gap = lane.Gap ?? TimeSpan.Zero;
        if (concurrency is < 1 or > ConcurrencyMax)
        {
            throw new ArgumentException("Lane.Concurrency must be from 1 to 64.");
        }

        if (gap < TimeSpan.Zero || gap > GapMax || (gap > TimeSpan.Zero && concurrency > 1))
        {
            throw new ArgumentException("Lane.Gap must be from 0 to 30 days, and needs a concurrency of 1.");
        }

        var gapMs = (long)Math.Ceiling(gap.TotalMilliseconds);
        var limits = string.Create(CultureInfo.InvariantCulture, $"{Mark}{concurrency};{gapMs}");
        var unnamed = (lane.Concurrency is null ? NoConcurrency : "") + (lane.Gap is null ? NoGap : "");
        limits += unnamed.Length == 0 ? "" : $";{unnamed}";
        return tags is null ? limits : $"{tags},{limits}";
    }

    public static (string? Tags, JobLane? Lane) Split(OutboxEntry entry)
    {
        if (entry.Tags?.Split(',') is not [.. var tags, var last] || !last.StartsWith(Mark, StringComparison.Ordinal))
        {
            return (entry.Tags, null);
        }

        var limits = last[Mark.Length..].Split(';');
        var concurrency = int.Parse(limits[0], CultureInfo.InvariantCulture);
        var gap = TimeSpan.FromMilliseconds(long.Parse(limits[1], CultureInfo.InvariantCulture));
        var unnamed = limits.ElementAtOrDefault(2) ?? "";
        var lane = new JobLane(JobLane.KeyOf(entry.JobId)!)
        {
            Concurrency = unnamed.Contains(NoConcurrency, StringComparison.Ordinal) ? null : concurrency,
            Gap = unnamed.Contains(NoGap, StringComparison.Ordinal) ? null : gap,
        };
        return (tags.Length == 0 ? null : string.Join(',', tags), lane);
    }

    public static bool HasLane(OutboxEntry entry) => Split(entry).Lane is not null;

#pragma warning disable CA1307, CA1310, CA1866 // Each provider translates these overloads to SQL.
    /// <summary>Selects the entries that may schedule a job in one of some lanes, and a few more.</summary>
    /// <param name="entries">The entries that are of interest.</param>
    /// <param name="keys">The keys, in their braces.</param>
    /// <param name="context">The context of the entries.</param>
    public static IQueryable<OutboxEntry> InLanes(
        this IQueryable<OutboxEntry> entries, IEnumerable<string> keys, DbContext context)
    {
        // PostgreSQL cannot search in a text whose collation ignores case.
        var isPostgreSql = context.Database.ProviderName == "Npgsql.EntityFrameworkCore.PostgreSQL";
        var rows = isPostgreSql
            ? entries.Select(static entry => new { Entry = entry, Id = EF.Functions.Collate(entry.JobId, "C") })
            : entries.Select(static entry => new { Entry = entry, Id = entry.JobId });
        var closedKeys = keys.Select(static key => key[1..]).ToList();
        return from row in rows
               let rest = row.Id.Substring(row.Id.IndexOf("{") + 1)
               where row.Entry.Tags != null && closedKeys.Contains(rest.Substring(0, rest.IndexOf("}") + 1))
               select row.Entry;
    }
#pragma warning restore CA1307, CA1310, CA1866
}
