using System.Collections.ObjectModel;
using TimeMachine.Client;

// These types keep the namespace of the package that first had them. Workers use them without ASP.NET.
namespace TimeMachine.AspNetCore;

/// <summary>Handles the due jobs of one type, by webhook or in a worker. Each job has its own service scope.</summary>
public interface IJobHandler<in T>
{
    /// <summary>Handles one job. If it throws, the cluster tries the job again after the route's backoff.</summary>
    /// <param name="job">The object that was scheduled.</param>
    /// <param name="context">The job's id and attempt.</param>
    /// <param name="cancellationToken">Canceled after the route's timeout. In a worker, also when the job is
    /// cancelled, when its lease may have lapsed, and when the worker cannot wait any longer to stop.</param>
    public Task<JobResult> HandleAsync(T job, WebhookContext context, CancellationToken cancellationToken);
}

/// <summary>Describes an attempt. The signature of a webhook covers only <paramref name="WebhookId"/>.</summary>
/// <param name="WebhookId">The same for all attempts of one version of a job, and different for any other job.</param>
/// <param name="JobId">The id with which the job was scheduled.</param>
/// <param name="Attempt">The number of the attempt, from 1.</param>
/// <param name="TriggerTime">When the job was due.</param>
/// <param name="Fence">Of two overlapping attempts, the later one has the higher number.</param>
public sealed record WebhookContext(
    string WebhookId, string JobId, int Attempt, DateTimeOffset TriggerTime, long Fence)
{
    /// <summary>For the job of a schedule: the time that it stands for, however late it arrives. Otherwise null.
    /// </summary>
    public DateTimeOffset? NominalTime { get; init; }

    /// <summary>The job's tags. A webhook has none.</summary>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The last progress that an earlier attempt has stored, as JSON; null if there is none.</summary>
    public string? Progress { get; init; }

    /// <summary>Why a worker has canceled the handler's token. For a webhook, it is always <c>None</c>. A
    /// handler that has read another value succeeds only by returning <c>Done</c>.</summary>
    public JobStopReason StopReason => Held?.NoticeStop() ?? JobStopReason.None;

    internal HeldJob? Held { get; init; }

    /// <inheritdoc cref="PulledJob.ReportProgress"/>
    /// <remarks>A webhook stores no progress.</remarks>
    public void ReportProgress(string json)
    {
        var value = ProgressText.Check(json);
        Held?.SetProgress(value);
    }
}
