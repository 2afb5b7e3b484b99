using System.Collections.ObjectModel;

namespace TimeMachine.Client;

/// <summary>Describes the attempt that a handler runs. A unit test can create one with <c>new</c>.</summary>
/// <remarks>The signature of a webhook covers only <see cref="WebhookId"/>.</remarks>
public sealed class AttemptContext
{
    /// <summary>The id with which the job was scheduled.</summary>
    public string JobId { get; init; } = "";

    /// <summary>The same for all attempts of one version of a job, and different for any other job. Store it to
    /// recognize a repeat.</summary>
    public string WebhookId { get; init; } = "";

    /// <summary>The number of the attempt, from 1.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>When the job was due.</summary>
    public DateTimeOffset TriggerTime { get; init; }

    /// <summary>Of two overlapping attempts, the later one has the higher number.</summary>
    public long Fence { get; init; }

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

    /// <summary>The job's collection; null for a webhook.</summary>
    internal string? Collection { get; init; }

    internal HeldJob? Held { get; init; }

    /// <inheritdoc cref="PulledJob.ReportProgress"/>
    /// <remarks>A webhook stores no progress.</remarks>
    public void ReportProgress(string json)
    {
        var value = ProgressText.Check(json);
        Held?.SetProgress(value);
    }
}
