namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>The attempts of a route or a database over an hour, a day or a week.</summary>
internal sealed class HistoryResponse(HistoryReply reply)
{
    /// <summary>The end of the period, in milliseconds since 1970.</summary>
    /// <example>1893456000000</example>
    public long Now => reply.NowMs;

    /// <summary>False if attempts may be missing: a node did not respond, has crashed or left within the period, or had
    /// no room to track them.</summary>
    public bool Complete => reply.IsComplete;

    /// <summary>The time that each point covers, in milliseconds.</summary>
    /// <example>3600000</example>
    public long StepMs => reply.StepMs;

    /// <summary>60 minutes, 24 hours or 168 hours, oldest first. The last one has not ended yet.</summary>
    public IEnumerable<HistoryPointResponse> Points => reply.Points.Select(static point => new HistoryPointResponse(
        point.AtMs,
        point.SucceededCount,
        point.FailedCount,
        LatenessResponse.Of(point.Lateness),
        DurationResponse.Of(point.Duration)));

    /// <summary>The route's last failures and a few of its last successes, newest first.</summary>
    [MaxLength(HistoryReply.AttemptsMax)]
    public IEnumerable<PastAttemptResponse> Attempts => reply.Attempts.Select(static past => new PastAttemptResponse(
        past.AtMs, past.Status == 0 ? null : past.Status, past.Error, past.Message, new(past.Collection, past.JobId)));

    /// <summary>The route's events in the period, newest first.</summary>
    public IEnumerable<RouteEventResponse> Changes => reply.Changes.Select(static change =>
        new RouteEventResponse(change.AtMs, JsonNamingPolicy.SnakeCaseLower.ConvertName(change.Kind.ToString())));
}

/// <summary>The attempts that ended in one minute or hour.</summary>
/// <param name="At">Its start, in milliseconds since 1970.</param>
/// <param name="Succeeded">The attempts that the recipient accepted.</param>
/// <param name="Failed">All other attempts, including those without a connection.</param>
/// <param name="Lateness">The highest figures among the nodes. Absent if no request was sent.</param>
/// <param name="Duration">The highest figures among the nodes. Absent if no attempt has ended.</param>
internal sealed record HistoryPointResponse(
    long At, long Succeeded, long Failed, LatenessResponse? Lateness, DurationResponse? Duration);

/// <summary>An attempt of a route.</summary>
/// <param name="At">When it ended, in milliseconds since 1970.</param>
/// <param name="Status" example="500">The recipient's HTTP status. Absent if there was no response.</param>
/// <param name="Error" example="status">Why it failed, as in the attempts of a job. Absent if it succeeded.</param>
/// <param name="Message">The first 256 characters of the attempt's message. Absent if it has none.</param>
/// <param name="Job">Its job.</param>
internal sealed record PastAttemptResponse(long At, int? Status, string? Error, string? Message, JobNameResponse Job);

/// <summary>An event of a route.</summary>
/// <param name="At">When a node noticed it, in milliseconds since 1970.</param>
/// <param name="Kind">The kind of event.</param>
internal sealed record RouteEventResponse(
    long At, [property: AllowedValues("created", "changed", "paused", "resumed", "held", "released")] string Kind);
