using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The jobs that the worker now holds.</summary>
/// <param name="Jobs">Empty if no job was due in time.</param>
internal sealed record PulledJobsResponse([property: MaxLength(Limits.LeasesMax)] IEnumerable<PulledJobResponse> Jobs)
{
    /// <summary>If true, extend the leases at once, and begin only the jobs that are then <c>held</c>. Absent unless
    /// the pull has offered receipts and the cluster supports them.</summary>
    public bool? AwaitsReceipts { get; init; }

    /// <summary>True if a lane or the route's <c>concurrency</c> holds other jobs back until these are settled, so
    /// report each of them at once. Otherwise absent.</summary>
    public bool? AwaitsReports { get; init; }

    /// <summary>2 if the cluster accepts progress, details of errors, and the outcomes <c>postpone</c> and
    /// <c>decline</c>. Otherwise absent.</summary>
    public int? Protocol { get; init; }

    /// <summary>True if the reports of these jobs may have a <c>trace_id</c>. Otherwise absent.</summary>
    public bool? AcceptsTraceIds { get; init; }

    /// <summary>A likely mistake in the request. Usually absent.</summary>
    public string? Warning { get; init; }
}

/// <summary>A due job with its lease.</summary>
internal readonly struct PulledJobResponse(LeasedJob job)
{
    /// <summary>An opaque text that identifies this attempt in an extend or a settle.</summary>
    public string Lease => job.Lease;

    /// <summary>The collection of the job.</summary>
    /// <example>orders</example>
    public string Collection => job.Collection;

    /// <summary>The id of the job.</summary>
    /// <example>swagger-1</example>
    public string Id => job.Id;

    /// <summary>The data of the job.</summary>
    public RawJson Meta => new(job.Meta);

    /// <summary>The same for all attempts of one version of a job. Store it to recognize a repeat.</summary>
    public string WebhookId => job.WebhookId;

    /// <summary>The number of the attempt, from 1.</summary>
    public int Attempt => job.Attempt;

    /// <summary>Of two attempts of a job, the later one has the higher number.</summary>
    public long Fence => job.Fence;

    /// <summary>The trigger time, in milliseconds since 1970.</summary>
    public long TriggerTime => job.TriggerTimeMs;

    /// <summary>The length of the first lease, in milliseconds from this response.</summary>
    public int LeaseMs => job.LeaseMs;

    /// <summary>How long the attempt may take, in milliseconds; 2147483647 for no limit.</summary>
    public int TimeoutMs => job.TimeoutMs;

    /// <summary>The schedule that created the job. Absent for other jobs.</summary>
    public string? Schedule => job.Schedule;

    /// <summary>For the job of a schedule: the time that it stands for, in milliseconds since 1970.</summary>
    public long? NominalTime => job.NominalTimeMs;

    /// <summary>The W3C trace of the request that created the job. Absent if it had none.</summary>
    public string? Traceparent => job.TraceParent;

    /// <summary>The W3C state of that trace. Absent if it had none.</summary>
    public string? Tracestate => job.TraceState;

    /// <summary>The tags of the job. Absent if it has none.</summary>
    public IReadOnlyDictionary<string, string>? Tags => job.Tags;

    /// <summary>The last progress of an earlier attempt. Absent if there is none.</summary>
    public RawJson? Progress => RawJson.Of(job.Progress);

    /// <summary>How many of the latest attempts in a row have lost their worker. Absent for none.</summary>
    public int? Lapses => job.LapseCount > 0 ? job.LapseCount : null;

    /// <summary>True if the job may kill its workers. Run only one such job at a time. Absent otherwise.</summary>
    public bool? Suspect => job.IsSuspect ? true : null;
}
