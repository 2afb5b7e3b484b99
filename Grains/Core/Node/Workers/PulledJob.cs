using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>A worker's request for up to <paramref name="JobsMax"/> jobs. It waits for the first one.</summary>
public readonly record struct PollRequest(RouteKey Route, int JobsMax, int WaitMs)
{
    /// <summary>Whether the worker offers to extend each lease before it begins the job.</summary>
    public bool SendsReceipts { get; init; }
}

/// <summary>A due job on its way to a worker.</summary>
public sealed record PulledJob
{
    /// <summary>The most bytes of an encoded job, without its key, route, tags, meta and trace state.</summary>
    private const int FixedBytes = 128;

    public required GroupId Group { get; init; }

    public required JobKey Key { get; init; }

    public required LeaseId Lease { get; init; }

    /// <summary>The number of the attempt, from 1.</summary>
    public required int Attempt { get; init; }

    public required UnixMs TriggerTime { get; init; }

    /// <summary>The first lease, in ms.</summary>
    public required int LeaseMs { get; init; }

    /// <summary>How long the attempt may take, in ms.</summary>
    public required int TimeoutMs { get; init; }

    public required JobContent Content { get; init; }

    /// <summary>Counts the job's latest attempts in a row whose leases have lapsed. <see cref="PullSupply"/> encodes
    /// it.</summary>
    public int LapseCount { get; internal set; }

    /// <summary>See <see cref="Suspects"/>.</summary>
    public bool IsSuspect => Suspects.Include(LapseCount);

    /// <summary>The leader that has handed the job over. It is not encoded: the node with the poll sets it.</summary>
    public NodeId From { get; internal set; }

    /// <summary>About the size of the job in a message or a response.</summary>
    internal int Bytes =>
        FixedBytes + (2 * Key.Bytes.Length) + Content.Route.Bytes.Length + Content.Tags.Bytes.Length
        + Content.Meta.Length + Content.TraceState.Length + (Content.Progress?.Length ?? 0);

    internal static PulledJob Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader) => new()
    {
        Group = new GroupId(reader.VarInt()),
        Key = reader.Key(),
        Lease = LeaseId.Read(ref reader),
        Attempt = reader.VarInt(),
        TriggerTime = reader.Time(),
        LeaseMs = reader.VarInt(),
        TimeoutMs = reader.VarInt(),
        Content = JobContent.Read(bytes, ref reader, out _),
    };

    internal void Write(ByteWriter writer)
    {
        writer.VarInt(Group.Value);
        writer.Bytes(Key.Bytes);
        Lease.Write(writer);
        writer.VarInt(Attempt);
        writer.VarI64(TriggerTime.Value);
        writer.VarInt(LeaseMs);
        writer.VarInt(TimeoutMs);
        Content.Write(writer, routeRevision: default);
    }
}

/// <summary>The body of a poll's result. It is empty if no job was due in time.</summary>
public sealed record PulledJobs(IReadOnlyList<PulledJob> Jobs) : IAnswerBody
{
    /// <summary>Whether the worker may begin a job only after an extend has succeeded. It is not encoded.</summary>
    public bool AwaitsReceipts { get; init; }

    /// <summary>Whether a lane or the route's concurrency holds other jobs back until these are settled. It is not
    /// encoded.</summary>
    public bool AwaitsReports { get; init; }

    public void Write(ByteWriter writer)
    {
        writer.VarInt(Jobs.Count);
        foreach (var job in Jobs)
        {
            job.Write(writer);
        }
    }

    internal static PulledJobs Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader)
    {
        var jobs = new List<PulledJob>();
        for (var count = reader.VarInt(PullTiming.RouteJobsMax); count > 0 && !reader.Failed; count--)
        {
            jobs.Add(PulledJob.Read(bytes, ref reader));
        }

        return new PulledJobs(jobs);
    }
}
