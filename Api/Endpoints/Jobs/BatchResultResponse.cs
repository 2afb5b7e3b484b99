using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The result of one job of a batch: the fields of a change, or those of an error.</summary>
internal readonly struct BatchResultResponse(int index, JobReply? reply, ErrorReply? error)
{
    /// <summary>The position of the job in the batch, from 0.</summary>
    /// <example>0</example>
    [Range(0, Limits.BatchJobsMax - 1)]
    public int Index => index;

    /// <summary>The HTTP status that a request for this job alone would return.</summary>
    /// <example>201</example>
    public int Status => error is not null ? ErrorMessages.StatusOf(error.Code)
        : reply!.IsNew ? StatusCodes.Status201Created
        : StatusCodes.Status200OK;

    /// <summary>The id of the job.</summary>
    /// <example>swagger-1</example>
    public string? Id => reply?.Id;

    /// <summary>The current version of the job.</summary>
    /// <example>65536</example>
    public long? Version => reply?.Version;

    /// <summary>The log index of the change.</summary>
    /// <example>1</example>
    public long? Offset => reply?.Offset;

    /// <summary>The state of the job.</summary>
    [JobStates]
    public string? State => reply is null ? null : JobStateConverter.WordOf(reply.State);

    /// <summary>True if the request created the job, false if a job with this id existed.</summary>
    public bool? Created => reply?.IsNew;

    /// <summary>The trigger time, in milliseconds since 1970.</summary>
    /// <example>1893456000000</example>
    public long? TriggerTime => reply?.TriggerTimeMs;

    /// <summary>How many requests of the replaced version were sent. They may have arrived, with another
    /// <c>webhook-id</c>. Absent if there were none.</summary>
    public int? EarlierAttempts => reply?.EarlierAttempts is > 0 and var count ? count : null;

    /// <summary>A likely mistake in the job, which was created anyway. Usually absent.</summary>
    public string? Warning => reply?.Warning;

    /// <summary>The error message.</summary>
    public string? Error => error?.Message;

    /// <summary>The stable code of the error.</summary>
    public string? Code => error?.Code;

    /// <summary>More about the error, such as the field and its limit, or the current version.</summary>
    public ErrorDetailsResponse? Details => error is null ? null : new(error.Details);
}
