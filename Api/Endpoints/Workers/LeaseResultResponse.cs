namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The results of an extend or a settle.</summary>
/// <param name="Results">In the order of the leases.</param>
internal sealed record LeaseResultsResponse(IEnumerable<LeaseResultResponse> Results)
{
    /// <summary>A likely mistake in the request. Usually absent.</summary>
    public string? Warning { get; init; }
}

/// <summary>The result for one lease.</summary>
internal readonly struct LeaseResultResponse(LeaseResult result)
{
    /// <summary><c>held</c>: the lease is renewed. <c>cancelled</c>: it is renewed, but the work should stop.
    /// <c>timed_out</c>: it is not renewed. <c>settled</c>: the report is stored. <c>lost</c>: another worker may have
    /// the job. <c>unavailable</c>: there was no response in time, so repeat the request.</summary>
    [AllowedValues("held", "cancelled", "timed_out", "settled", "lost", "unavailable")]
    public string Status => result.Status switch
    {
        LeaseState.Held => "held",
        LeaseState.Cancelled => "cancelled",
        LeaseState.TimedOut => "timed_out",
        LeaseState.Settled => "settled",
        LeaseState.Lost => "lost",
        LeaseState.Unavailable => "unavailable",
        _ => throw new InvalidOperationException($"A lease has the unknown state {result.Status}."),
    };

    /// <summary>The length of a renewed lease, in milliseconds from when the request was sent.</summary>
    public int? LeaseMs => result.LeaseMs > 0 ? result.LeaseMs : null;

    /// <summary>The state of a settled job. It is <c>scheduled</c> if a successor has replaced the unfinished job.
    /// </summary>
    public JobStatus? State => result.State;
}
