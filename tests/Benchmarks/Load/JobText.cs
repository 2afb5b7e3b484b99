using System.Globalization;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Writes the benchmark's jobs: each has a random id of 32 characters and a meta of about 100 bytes, which
/// makes about 200 bytes of JSON.</summary>
internal static class JobText
{
    /// <summary>The paused route of jobs that are only stored.</summary>
    public const string LaterRoute = "later";

    public static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns a random time between 24 and 48 hours from now, in ms since 1970.</summary>
    public static long LaterMs() =>
        NowMs + TimeSpan.MillisecondsPerDay + Random.Shared.NextInt64(TimeSpan.MillisecondsPerDay);

    public static string NewId() => $"{Random.Shared.NextInt64():x16}{Random.Shared.NextInt64():x16}";

    public static string MetaOf(int number) =>
        $$"""{"n":{{number}},"order":"{{NewId()}}","say":"the payment for this order is overdue"}""";

    /// <summary>Reads a job's number from its meta: a plain number, or a result of <see cref="MetaOf"/>.</summary>
    public static int NumberOf(string meta) => int.Parse(
        meta[0] == '{' ? meta.AsSpan()[(meta.IndexOf(':') + 1)..meta.IndexOf(',')] : meta,
        CultureInfo.InvariantCulture);

    public static string Of(string route, long triggerMs, int number) =>
        $$"""{"id":"{{NewId()}}","route":"{{route}}","trigger_time":{{triggerMs}},"meta":{{MetaOf(number)}}}""";

    /// <summary>Adds two tags to a job: one with many values, and one with few.</summary>
    public static string Tagged(string job, int customer) =>
        $$"""{"tags":{"customer":"{{customer}}","region":"r{{customer % 4}}"},{{job[1..]}}""";

    public static JobSpec SpecOf(string route, long triggerMs, int number) => new()
    {
        Id = NewId(),
        Route = route,
        TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(triggerMs),
        Meta = MetaOf(number),
    };

    public static JobSpec LaterSpec() => SpecOf(LaterRoute, LaterMs(), 0);

    /// <summary>Returns a job that is not due during the benchmark.</summary>
    public static string Later() => Of(LaterRoute, LaterMs(), 0);

    public static string ArrayOf(IEnumerable<string> jobs) => $"[{string.Join(',', jobs)}]";

    /// <summary>Counts the jobs in a batch's response that this request or an earlier try has stored.</summary>
    public static int CountStored(ReadOnlySpan<byte> response) =>
        response.Count("\"status\":20"u8) + response.Count("\"same_content\":true"u8);
}
