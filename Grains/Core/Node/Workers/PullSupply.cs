using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>From a leader to a node with polls: the jobs that wait, and news of a grant. <paramref name="Grant"/> is 0
/// if there are none.</summary>
/// <remarks><paramref name="LeftCount"/> is how many more jobs the grant may bring. It falls with each message, so it
/// also identifies a duplicate.</remarks>
internal sealed record PullSupply(
    RouteKey Route, Supply Waiting, ulong Session, long Grant, int LeftCount, PulledJobs Handed)
{
    /// <summary>The metas are slices of <paramref name="bytes"/>.</summary>
    public static PullSupply? Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ByteReader(bytes.Span);
        var supply = new PullSupply(
            reader.Route(),
            new Supply(reader.VarInt(), reader.Time()),
            reader.U64(),
            reader.VarI64(),
            reader.VarInt(PullTiming.RouteJobsMax),
            PulledJobs.Read(bytes, ref reader));
        if (reader.Remaining > 0)
        {
            foreach (var job in supply.Handed.Jobs)
            {
                job.LapseCount = reader.VarInt();
            }
        }

        return reader.AtEnd ? supply : null;
    }

    public void Write(ByteWriter writer)
    {
        writer.Bytes(Route.Bytes);
        writer.VarInt(Waiting.Count);
        writer.VarI64(Waiting.OldestDue.Value);
        writer.U64(Session);
        writer.VarI64(Grant);
        writer.VarInt(LeftCount);
        Handed.Write(writer);
        if (HasLapses())
        {
            foreach (var job in Handed.Jobs)
            {
                writer.VarInt(job.LapseCount);
            }
        }
    }

    private bool HasLapses()
    {
        foreach (var job in Handed.Jobs)
        {
            if (job.LapseCount > 0)
            {
                return true;
            }
        }

        return false;
    }
}
