namespace TimeMachine.Client;

internal sealed record PullBody(int Max, [property: JsonPropertyName("wait_ms")] TimeSpan Wait, string Worker);

internal sealed record PulledJobs(
    IReadOnlyList<PulledJob> Jobs, bool AwaitsReceipts = false, bool AwaitsReports = false) : IJsonOnDeserialized
{
    void IJsonOnDeserialized.OnDeserialized()
    {
        if (Jobs.Any(static job => job is null))
        {
            throw new JsonException("A job is null.");
        }
    }
}

internal sealed record WatchBody(
    IReadOnlyList<string> Routes, [property: JsonPropertyName("wait_ms")] TimeSpan Wait, string Worker);

internal sealed record WatchedRoutes(IReadOnlyList<string> Ready, IReadOnlyList<string> Missing);

internal sealed record ExtendBody(
    IReadOnlyList<string> Leases,
    [property: JsonPropertyName("lease_ms")] TimeSpan? Length,
    string Worker,
    IReadOnlyList<ProgressEntry>? Progress = null);

internal sealed record ProgressEntry(
    string Lease, int Sequence, [property: JsonConverter(typeof(RawJsonConverter))] string Value);

internal sealed record SettleBody(IReadOnlyList<Settlement> Jobs, string Worker)
{
    public static SettleBody Of(IReadOnlyList<(HeldJob Held, Settlement Settlement)> reports, string worker) =>
        new([.. reports.Select(static one => one.Settlement with { TraceId = one.Held.TraceId })], worker);
}

internal sealed record LeaseResults(IReadOnlyList<LeaseResult> Results) : IJsonOnDeserialized
{
    public string? Warning { get; init; }

    void IJsonOnDeserialized.OnDeserialized()
    {
        if (Results.Count == 0 || Results.Any(static result => result is null))
        {
            throw new JsonException("A result is missing.");
        }
    }
}

internal sealed record LeaseResult(string Status, [property: JsonPropertyName("lease_ms")] TimeSpan? Length = null)
{
    public const string Held = "held";
    public const string Cancelled = "cancelled";
    public const string TimedOut = "timed_out";
    public const string Settled = "settled";
    public const string Lost = "lost";
}
