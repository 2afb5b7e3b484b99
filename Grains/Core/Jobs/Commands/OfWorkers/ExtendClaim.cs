using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Records a claim's receipt, or that its lease has become longer. Other renewals need no command.</summary>
/// <remarks>The length never falls. Requests may overtake each other, so a worker may still rely on a longer one.
/// </remarks>
public sealed record ExtendClaim : KeyedCommand
{
    public override JobCommandKind Kind => JobCommandKind.ExtendClaim;

    public override FeatureLevel LevelNeeded => FeatureLevel.Pull;

    public CommandNumber Claim { get; init; }

    public int LeaseMs { get; init; }

    internal override bool NeedsRetention => false;

    internal static ExtendClaim Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Key = reader.Key(), Claim = reader.Number(), LeaseMs = reader.VarInt() };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Claim.Value);
        writer.VarInt(LeaseMs);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (vnode.Jobs.ClaimOf(Key) is { LeaseMs: > 0 } claim && claim.Number == Claim
            && (claim.AwaitsReceipt || claim.LeaseMs < LeaseMs))
        {
            var extended = claim with { LeaseMs = Math.Max(claim.LeaseMs, LeaseMs), AwaitsReceipt = false };
            vnode.Jobs.PutClaim(extended, vnode.Jobs.Find(Key)!);
        }

        return vnode.Done();
    }
}
