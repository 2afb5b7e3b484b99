using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Renews a lease.</summary>
public sealed record ExtendLease : LeaseCall, IReturns<LeaseView>
{
    /// <summary>The wanted length, in ms; 0 to keep it. A lease never becomes shorter.</summary>
    public int LeaseMs { get; init; }

    /// <summary>The worker's name and progress; null for none.</summary>
    public WorkNote? Note { get; init; }

    /// <summary>A late try only renews the lease again, so a refusal need not wait for it.</summary>
    public override bool IsRead => true;

    internal static ExtendLease Read(ref ByteReader reader) => new()
    {
        Key = reader.Key(),
        Lease = LeaseId.Read(ref reader),
        LeaseMs = reader.VarInt(),
        Note = reader.Remaining > 0 ? WorkNote.Read(ref reader) : null,
    };

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        writer.VarInt(LeaseMs);
        Note?.Write(writer);
    }
}

/// <summary>The states of a lease that is still open. Numbers are stable and append-only.</summary>
public enum LeaseStatus : byte
{
    /// <summary>The lease is renewed.</summary>
    Held = 1,

    /// <summary>The lease is renewed, but a client has cancelled the job.</summary>
    Cancelled = 2,

    /// <summary>The attempt has reached the route's timeout. The lease is not renewed.</summary>
    TimedOut = 3,
}

/// <summary>The result of <see cref="ExtendLease"/>. No other worker gets the job for <paramref name="LeaseMs"/>,
/// counted from when the call was sent.</summary>
public sealed record LeaseView(LeaseStatus Status, int LeaseMs) : IAnswerBody
{
    public void Write(ByteWriter writer)
    {
        writer.U8((byte)Status);
        writer.VarInt(LeaseMs);
    }

    internal static LeaseView Read(ref ByteReader reader) =>
        new((LeaseStatus)reader.Closed((byte)LeaseStatus.Held, (byte)LeaseStatus.TimedOut), reader.VarInt());
}
