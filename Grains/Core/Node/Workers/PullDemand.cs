using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>From a node with polls to a leader: it watches a route, and grants <paramref name="SlotCount"/> slots.
/// Grants are numbered within the <paramref name="Session"/> of the sender's process.</summary>
/// <remarks>Format: docs/formats/pull.md.</remarks>
internal readonly record struct PullDemand(
    RouteKey Route, ulong Session, long Grant, int SlotCount, bool SendsReceipts = false)
{
    public static PullDemand? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var demand = new PullDemand(
            reader.Route(), reader.U64(), reader.VarI64(), reader.VarInt(PullTiming.RouteJobsMax));
        if (reader.Remaining > 0)
        {
            demand = demand with { SendsReceipts = reader.Closed(1, 1) == 1 };
        }

        return reader.AtEnd ? demand : null;
    }

    public void Write(ByteWriter writer)
    {
        writer.Bytes(Route.Bytes);
        writer.U64(Session);
        writer.VarI64(Grant);
        writer.VarInt(SlotCount);
        if (SendsReceipts)
        {
            writer.Bool(true);
        }
    }
}
