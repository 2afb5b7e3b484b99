using System.Collections.ObjectModel;

namespace TimeMachine.Orleans;

/// <summary>A grain that receives jobs of one type. A job activates the grain if necessary. To decide a job's
/// outcome, implement <see cref="IGrainJobHandler{T}"/> instead.</summary>
/// <typeparam name="T">The job's data. Orleans must be able to serialize it.</typeparam>
[Alias("timemachine.grain-with-jobs`1")]
public interface IGrainWithJobs<T> : IGrain
{
    /// <summary>Does a job. If it throws, the attempt fails with the exception's message, and is repeated.</summary>
    /// <param name="job">The job's data.</param>
    /// <param name="attempt">Identifies the job and its attempt.</param>
    /// <param name="cancellationToken">Canceled when the job is cancelled or times out, when its lease may have
    /// lapsed, and when the worker cannot wait any longer to stop. A return is then no success.</param>
    [Alias("receive"), ResponseTimeout("1.00:00:00")]
    public Task ReceiveJobAsync(T job, GrainJobAttempt attempt, CancellationToken cancellationToken);
}

/// <summary>One attempt of a grain's job.</summary>
/// <param name="JobId">The id with which the job was scheduled.</param>
/// <param name="WebhookId">The same for all attempts of one version of a job. Store it to recognize a repeat.</param>
/// <param name="Number">The number of the attempt, from 1.</param>
/// <param name="TriggerTime">When the job was due.</param>
[GenerateSerializer, Immutable, Alias("timemachine.grain-job-attempt")]
public sealed record GrainJobAttempt(string JobId, string WebhookId, int Number, DateTimeOffset TriggerTime)
{
    /// <summary>For the job of a schedule: the time that it stands for. Otherwise null.</summary>
    [Id(0)]
    public DateTimeOffset? NominalTime { get; init; }

    /// <summary>The job's tags.</summary>
    public IReadOnlyDictionary<string, string> Tags
    {
        get => TagsConverter.MarkStored(StoredTags?.AsReadOnly() ?? ReadOnlyDictionary<string, string>.Empty);
        init => StoredTags = value.ToDictionary();
    }

    /// <summary>Of two attempts of a job or a lane, the later one has the higher number.</summary>
    [Id(4)]
    public long Fence { get; init; }

    [Id(1)]
    internal Dictionary<string, string>? StoredTags { get; init; }

    [Id(2)]
    internal string? TraceParent { get; init; }

    [Id(3)]
    internal string? TraceState { get; init; }

    /// <summary>The collection of a job that must not arrive once its grain has replaced it; otherwise null.</summary>
    [Id(5)]
    internal string? DeadlineCollection { get; init; }

    /// <summary>Returns the attempt that a call passes to its grain; null if the call is no job.</summary>
    internal static GrainJobAttempt? Of(IIncomingGrainCallContext call) =>
        call.MethodName is nameof(IGrainJobHandler<>.HandleJobAsync) or nameof(IGrainWithJobs<>.ReceiveJobAsync)
        && call.Request.GetArgumentCount() > 1
            ? call.Request.GetArgument(1) as GrainJobAttempt
            : null;
}
