using System.Collections.ObjectModel;

namespace TimeMachine.Client;

/// <summary>A due job that a worker holds.</summary>
public sealed record PulledJob
{
    /// <summary>Its collection.</summary>
    public required string Collection { get; init; }

    /// <summary>The id with which it was scheduled.</summary>
    public required string Id { get; init; }

    /// <summary>Its data, as JSON.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public required string Meta { get; init; }

    /// <summary>Its tags.</summary>
    public IReadOnlyDictionary<string, string> Tags { get => field ?? ReadOnlyDictionary<string, string>.Empty; init; }

    /// <summary>The last progress that an earlier attempt has stored, as JSON; null if there is none.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public string? Progress { get; init; }

    /// <summary>The same for all attempts of one version of a job, and different for any other job.</summary>
    public required string WebhookId { get; init; }

    /// <summary>The number of the attempt, from 1.</summary>
    public required int Attempt { get; init; }

    /// <summary>The number of its latest attempts in a row whose worker died.</summary>
    public int Lapses { get; init; }

    /// <summary>Whether the job may kill its workers. A process runs only one such job at a time.</summary>
    [JsonPropertyName("suspect")]
    public bool IsSuspect { get; init; }

    /// <summary>Of two attempts of a job, the later one has the higher number.</summary>
    public required long Fence { get; init; }

    /// <summary>When it was due.</summary>
    public required DateTimeOffset TriggerTime { get; init; }

    /// <summary>The schedule that created it; null for other jobs.</summary>
    public string? Schedule { get; init; }

    /// <summary>For the job of a schedule: the time that it stands for.</summary>
    public DateTimeOffset? NominalTime { get; init; }

    /// <summary>The W3C trace of the request that created it; null for none.</summary>
    [JsonPropertyName("traceparent")]
    public string? TraceParent { get; init; }

    /// <summary>The W3C <c>tracestate</c> of that trace; null for none.</summary>
    [JsonPropertyName("tracestate")]
    public string? TraceState { get; init; }

    /// <summary>How long the attempt may take. <see cref="int.MaxValue"/> milliseconds mean no limit.</summary>
    [JsonPropertyName("timeout_ms")]
    public required TimeSpan Timeout { get; init; }

    /// <summary>Identifies the attempt to the cluster.</summary>
    public required string Lease { get; init; }

    /// <summary>The length of its first lease. The worker extends it.</summary>
    [JsonPropertyName("lease_ms")]
    public required TimeSpan FirstLease { get; init; }

    /// <summary>Why the handler's token is canceled. It is set before the token is.</summary>
    [JsonIgnore]
    public JobStopReason StopReason => Held?.StopReason ?? JobStopReason.None;

    /// <summary>The job's service scope, which its middleware and its handler share; null in a standalone worker.
    /// </summary>
    [JsonIgnore]
    public IServiceProvider? Services { get; init; }

    internal HeldJob? Held { get; init; }

    /// <summary>Stores how far the work has come. Operators see it, and the next attempt gets it as
    /// <see cref="Progress"/>. The call does not wait: the worker sends the latest value about once a second, and with
    /// every result except <c>Done</c>. After a crash, the next attempt may therefore get an earlier value.</summary>
    /// <param name="json">Any JSON value except <c>null</c>, of up to 1,024 bytes in UTF-8 and 64 levels, without half
    /// a surrogate pair.</param>
    /// <exception cref="ArgumentException">The value is invalid.</exception>
    public void ReportProgress(string json)
    {
        var value = ProgressText.Check(json);
        Held?.SetProgress(value);
    }
}
