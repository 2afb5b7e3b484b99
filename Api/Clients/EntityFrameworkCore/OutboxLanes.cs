using System.Globalization;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Stores a lane at the end of <see cref="OutboxEntry.Tags"/>, so that the table needs no migration.</summary>
/// <remarks>The mark is not a valid name of a tag. If a relay of the release 0.2.0 sends it as one, the cluster refuses
/// the job, and the entry waits for a newer relay.</remarks>
internal static class OutboxLanes
{
    private const string Mark = "{lane}=";
    private const int ConcurrencyMax = 64;
    private static readonly TimeSpan GapMax = TimeSpan.FromDays(30);

    /// <summary>Returns the tags and the lane's limits, such as <c>region=eu,{lane}=1;500</c>. The id has the key.
    /// </summary>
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
        return tags is null ? limits : $"{tags},{limits}";
    }

    public static (string? Tags, JobLane? Lane) Split(OutboxEntry entry)
    {
        if (entry.Tags?.Split(',') is not [.. var tags, var last] || !last.StartsWith(Mark, StringComparison.Ordinal))
        {
            return (entry.Tags, null);
        }

        var limits = last[Mark.Length..].Split(';');
        var key = entry.JobId.Split('{', 2)[1].Split('}')[0];
        var lane = new JobLane(key)
        {
            Concurrency = int.Parse(limits[0], CultureInfo.InvariantCulture),
            Gap = TimeSpan.FromMilliseconds(long.Parse(limits[1], CultureInfo.InvariantCulture)),
        };
        return (tags.Length == 0 ? null : string.Join(',', tags), lane);
    }
}
