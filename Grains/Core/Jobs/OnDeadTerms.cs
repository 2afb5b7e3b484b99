using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The data for a <see cref="Notification"/>. A claim carries it if its route has <c>on_dead</c>, so the
/// outcome does not depend on the route table of the node that proposes it.</summary>
/// <param name="Route">The route that gets the notification.</param>
/// <param name="VNodeCount">The cluster's number of vnodes, to find an id in the job's vnode.</param>
public sealed record OnDeadTerms(RouteKey Route, int VNodeCount)
{
    private const int TermsFlag = 0x80;

    /// <summary>Writes a claim's mode, and its terms if it has any. Without terms, this is only the mode.</summary>
    internal static void WriteWithMode(ByteWriter writer, DeliveryMode mode, OnDeadTerms? terms)
    {
        writer.U8((byte)((byte)mode | (terms is null ? 0 : TermsFlag)));
        if (terms is not null)
        {
            writer.Bytes(terms.Route.Bytes);
            writer.VarInt(terms.VNodeCount);
        }
    }

    internal static DeliveryMode ReadWithMode(ref ByteReader reader, out OnDeadTerms? terms)
    {
        var flags = reader.U8();
        var mode = (DeliveryMode)(flags & ~TermsFlag);
        terms = (flags & TermsFlag) == 0 ? null : new(reader.Route(), reader.VarInt(JobPlacement.VNodesMax));
        if (mode > DeliveryMode.AtMostOnce || terms is { VNodeCount: 0 })
        {
            reader.Fail();
        }

        return mode;
    }
}
