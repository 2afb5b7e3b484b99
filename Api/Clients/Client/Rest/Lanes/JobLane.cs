using System.Diagnostics.CodeAnalysis;

namespace TimeMachine.Client;

/// <summary>The jobs of a collection that have the same key run one at a time, in the order of their trigger times. A
/// text converts to a lane: <c>Lane = "customer-7"</c>. A limit that a job names applies to the
/// whole lane, unless <see cref="JobsClient.SetLaneLimitsAsync"/> has fixed the limits. The lane keeps a limit that the
/// job does not name.</summary>
/// <param name="Key">Not empty, and without <c>}</c>. It becomes a part of each id: see <see cref="IdOf"/>.</param>
public sealed record JobLane(string Key)
{
    /// <summary>How many jobs may run at once: 1 to 64. With more than one, there is no order. In a lane that has a
    /// gap, more than one also needs a <see cref="Gap"/> of zero. A new lane has 1.</summary>
    public int? Concurrency { get; init; }

    /// <summary>The least time from the end of an attempt to the start of the next, at most 30 days. It needs a
    /// concurrency of 1.</summary>
    [JsonPropertyName("gap_ms")]
    public TimeSpan? Gap { get; init; }

    /// <summary>Returns the lane with this key, and without limits; null for null.</summary>
    [return: NotNullIfNotNull(nameof(key))]
    public static implicit operator JobLane?(string? key) => key is null ? null : new JobLane(key);

    /// <summary>Returns the full id of a job of this lane, such as <c>{customer-7}invoice-3</c>. An id that already has
    /// the key in braces stays as it is. For typed jobs, use <see cref="IJobScheduler.IdOf"/>.</summary>
    /// <exception cref="ArgumentException">The key is invalid, or the id has another key in braces.</exception>
    public string IdOf(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        if (!RestPath.IsName($"{{{Key}}}") || Key is null or "" || Key.Contains('}', StringComparison.Ordinal))
        {
            throw new ArgumentException("Lane.Key must be valid Unicode, must not be empty, and must not contain }.");
        }

        return KeyOf(id) switch
        {
            null => $"{{{Key}}}{id}",
            var own when own == Key => id,
            _ => throw new ArgumentException($"The id '{id}' has another key in braces than Lane.Key, '{Key}'."),
        };
    }

    /// <summary>Returns the position after the first key in braces; 0 if the id has none.</summary>
    internal static int EndOfKey(string id)
    {
        var start = id.IndexOf('{', StringComparison.Ordinal) + 1;
        var end = start == 0 ? -1 : id.IndexOf('}', start);
        return end > start ? end + 1 : 0;
    }

    /// <summary>Returns the first key in braces; null if the id has none.</summary>
    internal static string? KeyOf(string id) =>
        EndOfKey(id) is > 0 and var end ? id[(id.IndexOf('{', StringComparison.Ordinal) + 1)..(end - 1)] : null;
}
