using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Encodes a claim's mode, with a flag for each optional field that follows. Without them, a claim has the
/// bytes that all versions read.</summary>
internal static class ClaimMode
{
    private const int OnDeadFlag = 0x80;
    private const int LeaseFlag = 0x40;
    private const int ReceiptFlag = 0x20;

    public static void Write(
        ByteWriter writer, DeliveryMode mode, OnDeadTerms? onDead, int leaseMs, bool awaitsReceipt)
    {
        var flags = onDead is null ? 0 : OnDeadFlag;
        flags |= leaseMs == 0 ? 0 : LeaseFlag;
        flags |= awaitsReceipt ? ReceiptFlag : 0;
        writer.U8((byte)((byte)mode | flags));
        if (onDead is not null)
        {
            writer.Bytes(onDead.Route.Bytes);
            writer.VarInt(onDead.VNodeCount);
        }

        if (leaseMs != 0)
        {
            writer.VarInt(leaseMs);
        }
    }

    public static DeliveryMode Read(
        ref ByteReader reader, out OnDeadTerms? onDead, out int leaseMs, out bool awaitsReceipt)
    {
        var flags = reader.U8();
        var mode = (DeliveryMode)(flags & ~(OnDeadFlag | LeaseFlag | ReceiptFlag));
        var isLease = (flags & LeaseFlag) != 0;
        awaitsReceipt = (flags & ReceiptFlag) != 0;
        onDead = (flags & OnDeadFlag) == 0 ? null : new(reader.Route(), reader.VarInt(JobPlacement.VNodesMax));
        leaseMs = isLease ? reader.VarInt() : 0;
        var lacksLease = (isLease || awaitsReceipt) && leaseMs == 0;
        if (mode > DeliveryMode.AtMostOnce || onDead is { VNodeCount: 0 } || lacksLease)
        {
            reader.Fail();
        }

        return mode;
    }
}
