using System.Collections.ObjectModel;
using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>Describes the attempt that a <see cref="JobHandler{T}"/> runs. A unit test can create one with <c>new</c>.
/// </summary>
public sealed class AttemptContext
{
    private readonly HeldJob? _held;

    /// <summary>Creates the context of a first attempt, for a test.</summary>
    public AttemptContext()
    {
    }

    internal AttemptContext(WebhookContext context)
    {
        _held = context.Held;
        JobId = context.JobId;
        WebhookId = context.WebhookId;
        Attempt = context.Attempt;
        TriggerTime = context.TriggerTime;
        Fence = context.Fence;
        NominalTime = context.NominalTime;
        Tags = context.Tags;
        Progress = context.Progress;
    }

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

    /// <inheritdoc cref="WebhookContext.NominalTime"/>
    public DateTimeOffset? NominalTime { get; init; }

    /// <inheritdoc cref="WebhookContext.Tags"/>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <inheritdoc cref="WebhookContext.Progress"/>
    public string? Progress { get; init; }

    /// <inheritdoc cref="WebhookContext.StopReason"/>
    public JobStopReason StopReason => _held?.NoticeStop() ?? JobStopReason.None;

    /// <inheritdoc cref="WebhookContext.ReportProgress"/>
    public void ReportProgress(string json)
    {
        var value = ProgressText.Check(json);
        _held?.SetProgress(value);
    }
}
