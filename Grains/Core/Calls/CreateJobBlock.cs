using System.Collections.Immutable;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Creates jobs of one vnode and database in their order. The key is that of the first job.</summary>
/// <remarks>The leader proposes the first jobs, as many as it can at once, in a single log entry. An entry commits as a
/// whole, so no try can write a job before an earlier one, however late it arrives. Each job keeps its own request id,
/// so it may be repeated in another block, or alone.</remarks>
public sealed record CreateJobBlock : KeyedCall, IReturns<BlockAnswers>
{
    public const int JobsMax = 256;

    /// <summary>The size of a create in the log without its names and the user's data, rounded up.</summary>
    private const int CommandBytes = 112;

    /// <summary>From 1 to <see cref="JobsMax"/> requests for which <see cref="MayHold"/> is true.</summary>
    public required ImmutableArray<JobRequest> Jobs { get; init; }

    public override FeatureLevel LevelNeeded => FeatureLevel.JobBlocks;

    public override bool IsRepeatSafe => true;

    public override int PayloadBytes
    {
        get
        {
            var bytes = 0;
            foreach (var job in Jobs)
            {
                bytes += BytesOf(job);
            }

            return bytes;
        }
    }

    internal static bool MayHold(KeyedCall call) =>
        call is JobRequest { Kind: JobRequestKind.Create, IsRepeatSafe: true };

    /// <summary>Estimates the bytes that a job adds to a log entry.</summary>
    internal static int BytesOf(JobRequest job) => CommandBytes + job.Key.Bytes.Length + job.PayloadBytes
        + job.Content.Route.Bytes.Length + job.Content.Tags.Bytes.Length;

    internal static CreateJobBlock? Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader)
    {
        var jobs = new List<JobRequest>();
        for (var count = reader.VarInt(JobsMax); count > 0 && !reader.Failed; count--)
        {
            jobs.Add(JobRequest.Read(bytes, ref reader));
        }

        return jobs.Count > 0 && jobs.TrueForAll(MayHold) ? new() { Key = jobs[0].Key, Jobs = [.. jobs] } : null;
    }

    internal override void WriteFields(ByteWriter writer)
    {
        writer.VarInt(Jobs.Length);
        foreach (var job in Jobs)
        {
            job.WriteFields(writer);
        }
    }
}
