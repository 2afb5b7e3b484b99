using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Records a claim's receipt, a longer lease, or a note of its worker. Other renewals need no command.
/// </summary>
/// <remarks>The length never falls. Requests may overtake each other, so a worker may still rely on a longer one.
/// </remarks>
public sealed record ExtendClaim : KeyedCommand
{
    public override JobCommandKind Kind => Note is null ? JobCommandKind.ExtendClaim : JobCommandKind.ExtendNotedClaim;

    public CommandNumber Claim { get; init; }

    public int LeaseMs { get; init; }

    public WorkNote? Note { get; init; }

    internal override bool NeedsRetention => false;

    internal static ExtendClaim Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Key = reader.Key(), Claim = reader.Number(), LeaseMs = reader.VarInt() };

    internal static ExtendClaim ReadNoted(in CommandHead head, ref ByteReader reader) =>
        Read(head, ref reader) with { Note = WorkNote.Read(ref reader) };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Claim.Value);
        writer.VarInt(LeaseMs);
        Note?.Write(writer);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (vnode.Jobs.ClaimOf(Key) is { LeaseMs: > 0 } claim && claim.Number == Claim
            && (claim.AwaitsReceipt || claim.LeaseMs < LeaseMs || Note?.AddsTo(claim.Note) == true))
        {
            var extended = claim with
            {
                LeaseMs = Math.Max(claim.LeaseMs, LeaseMs),
                AwaitsReceipt = false,
                Note = Note?.AddedTo(claim.Note) ?? claim.Note,
            };
            vnode.Jobs.PutClaim(extended, vnode.Jobs.Find(Key)!);
        }

        return vnode.Done();
    }
}
