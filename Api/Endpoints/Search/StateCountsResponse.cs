namespace TimeMachine.Api.Endpoints.Search;

/// <summary>The number of jobs in each state. Finished jobs count until their retention ends.</summary>
internal sealed class StateCountsResponse
{
    private readonly IReadOnlyDictionary<JobStatus, long> _counts;

    internal StateCountsResponse(IReadOnlyDictionary<JobStatus, long> counts) => _counts = counts;

    /// <summary>Jobs that wait for their first attempt.</summary>
    public long Scheduled => _counts[JobStatus.Scheduled];

    /// <summary>Jobs with an attempt under way.</summary>
    public long Claimed => _counts[JobStatus.Running];

    /// <summary>Jobs that wait for another attempt.</summary>
    public long Retrying => _counts[JobStatus.Retrying];

    /// <summary>Jobs that the recipient accepted.</summary>
    public long Delivered => _counts[JobStatus.Succeeded];

    /// <summary>Jobs that were given up.</summary>
    public long Dead => _counts[JobStatus.Dead];

    /// <summary>At-most-once jobs that may or may not have arrived.</summary>
    public long Unknown => _counts[JobStatus.Unknown];

    /// <summary>Jobs that a client cancelled.</summary>
    public long Cancelled => _counts[JobStatus.Cancelled];

    /// <summary>Jobs that expired before they could be sent.</summary>
    public long Expired => _counts[JobStatus.Expired];
}
