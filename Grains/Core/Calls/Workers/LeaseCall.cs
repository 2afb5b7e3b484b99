using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Identifies a worker's lease of a job, given the job's key. It comes from the worker, and may be forged.
/// </summary>
public readonly record struct LeaseId(RouteKey Route, CommandNumber Version, CommandNumber Claim, ulong Salt)
{
    internal static LeaseId Read(ref ByteReader reader) =>
        new(reader.Route(), reader.Number(), reader.Number(), reader.U64());

    internal void Write(ByteWriter writer)
    {
        writer.Bytes(Route.Bytes);
        writer.VarI64(Version.Value);
        writer.VarI64(Claim.Value);
        writer.U64(Salt);
    }
}

/// <summary>A worker extends or ends its lease with this call. The result is TooLate if the lease is lost.</summary>
public abstract record LeaseCall : KeyedCall
{
    public required LeaseId Lease { get; init; }

    /// <summary>The lease identifies a repeat.</summary>
    public sealed override bool IsRepeatSafe => true;

    internal override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        Lease.Write(writer);
    }
}
