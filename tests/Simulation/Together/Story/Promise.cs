using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Simulation.Together;

/// <summary>One acknowledged request to send a job, such as a create, a move or a redrive, and what became of it.
/// </summary>
internal sealed class Promise(string id, long version, Work work, Position position, Period request)
{
    public string Id => id;

    public long Version => version;

    public Work Work => work;

    public Position Position => position;

    /// <summary>From the first try of the request to its final response, or to the end of its bulk operation.
    /// </summary>
    public Period Request => request;

    /// <summary>The attempts that the version had before a redrive or a restore.</summary>
    public int AttemptsBefore { get; init; }

    /// <summary>Whether a part of its batch was refused and repeated, so that the jobs have not entered together.
    /// </summary>
    public bool IsOfRepeatedBatch { get; set; }

    /// <summary>The first later request that has replaced or cancelled the job, or has given it up.</summary>
    public Period? EndedBy { get; set; }

    /// <summary>The next version, if its response has said that this one may still be sent.</summary>
    public Promise? Successor { get; set; }

    /// <summary>A response has promised that no attempt with a higher number than <c>Count</c> begins after
    /// <c>SinceUs</c>.</summary>
    public (int Count, long SinceUs)? AttemptLimit { get; set; }

    public bool IsCancelled { get; set; }

    public bool IsGivenUp { get; set; }

    /// <summary>The last read that has shown the job as finished.</summary>
    public Job? Finished { get; set; }

    /// <summary>When the job has finished at the latest, by the first such read.</summary>
    public long FinishedUs { get; set; } = Period.NeverUs;

    /// <summary>In the order of their fences. They are assigned at the end of the run.</summary>
    public List<Arrival> Arrivals { get; } = [];

    /// <summary>The arrivals that no worker has released.</summary>
    public List<Arrival> Attempts { get; } = [];

    /// <summary>When the job has left its lane at the latest.</summary>
    public long OverUs
    {
        get
        {
            var endedUs = Successor is { } next
                ? next.Arrivals.FirstOrDefault()?.During.FromUs ?? next.OverUs
                : EndedBy?.ToUs ?? Period.NeverUs;
            return Math.Max(Math.Min(FinishedUs, endedUs), Arrivals.LastOrDefault()?.During.ToUs ?? 0);
        }
    }

    public override string ToString() =>
        $"{id} version {version} (request {position.Request} at {request}, trigger time {position.TriggerTimeMs})";
}
