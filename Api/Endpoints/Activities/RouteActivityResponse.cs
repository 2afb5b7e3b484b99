namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>The attempts of one route in the last hour.</summary>
internal sealed class RouteActivityResponse(RouteActivity route)
{
    /// <summary>The id of the route.</summary>
    /// <example>hook</example>
    public string Id => route.Id;

    /// <summary>The jobs that are scheduled or retrying. Absent if jobs cannot be counted at the moment.</summary>
    public long? Waiting => route.States?[JobStatus.Scheduled] + route.States?[JobStatus.Retrying];

    /// <summary>The jobs that are being sent. Absent if jobs cannot be counted.</summary>
    public long? Open => route.States?[JobStatus.Running];

    /// <summary>All dead jobs, including older ones. Absent if jobs cannot be counted.</summary>
    public long? Dead => route.States?[JobStatus.Dead];

    /// <summary>The attempts that the recipient accepted.</summary>
    public long Succeeded => route.SucceededCount;

    /// <summary>All other attempts, including those without a connection.</summary>
    public long Failed => route.FailedCount;

    /// <summary>True if the recipient accepts nothing at the moment, so that the jobs of the route wait.</summary>
    public bool Held => route.IsHeld;

    /// <summary>The names of up to 100 workers that have called in the last 30 s. Only a pull route has it.</summary>
    public IEnumerable<string>? Workers => route.Workers;

    /// <summary>Those of them that have had no room for a job of this route for 5 s. Absent if there are none.
    /// </summary>
    public IEnumerable<string>? BusyWorkers => route.BusyWorkers is [_, ..] busy ? busy : null;

    /// <summary>The newest failed attempt. Absent if none has failed.</summary>
    public FailedAttemptResponse? LastError => route.LastError is { } last
        ? new(
            last.AtMs,
            last.Status == 0 ? null : last.Status,
            last.Error,
            new(last.Collection, last.JobId),
            last.Message)
        : null;

    /// <summary>The lateness of the route. Absent if no request was sent.</summary>
    public LatenessResponse? Lateness => LatenessResponse.Of(route.Lateness);

    /// <summary>How long the attempts of the route have lasted. Absent if none has ended.</summary>
    public DurationResponse? Duration => DurationResponse.Of(route.Duration);
}

/// <summary>A failed attempt.</summary>
/// <param name="At">When it ended, in milliseconds since 1970.</param>
/// <param name="Status" example="500">The recipient's HTTP status. Absent if there was no response.</param>
/// <param name="Error" example="status">Why it failed, as in the attempts of a job.</param>
/// <param name="Job">Its job.</param>
/// <param name="Message">The first 256 characters of the attempt's message. Absent if it has none.</param>
internal sealed record FailedAttemptResponse(long At, int? Status, string Error, JobNameResponse Job, string? Message);

/// <summary>The name of a job within its database.</summary>
/// <param name="Collection" example="orders">The collection.</param>
/// <param name="Id" example="order-42">The id of the job.</param>
internal sealed record JobNameResponse(string Collection, string Id);
