using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The result of an extend or a settle.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.leases-reply")]
public sealed record LeasesReply : Reply
{
    /// <summary>One result for each lease, in the order of the request.</summary>
    [Id(0)]
    public ImmutableArray<LeaseResult> Results { get; init; } = [];
}

/// <summary>The result for one lease.</summary>
/// <param name="Status">What has become of the lease.</param>
/// <param name="LeaseMs">For a renewed lease, its length in ms from when the request was sent; otherwise 0.</param>
/// <param name="State">For a settled lease, the job's state.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lease-result")]
public sealed record LeaseResult(
    [property: Id(0)] LeaseState Status,
    [property: Id(1)] int LeaseMs = 0,
    [property: Id(2)] JobStatus? State = null);

/// <summary>What has become of a lease.</summary>
[GenerateSerializer]
[Alias("timemachine.lease-state")]
public enum LeaseState
{
    /// <summary>The job's vnode did not respond in time. The request may have taken effect: repeat it.</summary>
    Unavailable = 0,

    /// <summary>The lease is renewed.</summary>
    Held = 1,

    /// <summary>The lease is renewed, but a client has cancelled the job. Stop the work, and settle.</summary>
    Cancelled = 2,

    /// <summary>The attempt has reached the route's timeout, so the lease is not renewed. Stop the work, and settle.
    /// </summary>
    TimedOut = 3,

    /// <summary>The lease has lapsed, or is not one of this route. Another worker may have the job.</summary>
    Lost = 4,

    /// <summary>The report is stored, or was stored before.</summary>
    Settled = 5,
}
