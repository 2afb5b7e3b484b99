using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Lists the jobs of a collection.</summary>
public sealed record ListJobs : ListCall<JobView>
{
    /// <summary>Only jobs in this state; null for any.</summary>
    public JobState? State { get; init; }

    /// <summary>Only jobs of this route; empty for any.</summary>
    public RouteKey Route { get; init; }

    /// <summary>Only jobs that trigger at this time or later.</summary>
    public UnixMs From { get; init; } = new(long.MinValue);

    /// <summary>Only jobs that trigger before this time.</summary>
    public UnixMs ToExclusive { get; init; } = new(long.MaxValue);

    private protected override byte Space => RowSpace.Jobs;

    internal static ListJobs Read(ref ByteReader reader) => new()
    {
        Range = ListRange.Read(ref reader),
        State = reader.Closed(0, (byte)JobState.Expired) is not 0 and var state ? (JobState)state : null,
        Route = reader.Route(mayBeEmpty: true),
        From = reader.Time(),
        ToExclusive = reader.Time(),
    };

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        writer.U8((byte)(State ?? 0));
        writer.Bytes(Route.Bytes);
        writer.VarI64(From.Value);
        writer.VarI64(ToExclusive.Value);
    }

    private protected override JobView? Find(JobStateMachine vnode, JobKey key) =>
        vnode.Get(key) is { } job && Wants(job) ? job : null;

    private bool Wants(JobView job)
    {
        var isState = State is null || job.State == State;
        var isRoute = Route.IsEmpty || job.Content.Route == Route;
        return isState && isRoute && job.TriggerTime >= From && job.TriggerTime < ToExclusive;
    }
}
