using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Raises the time at which scans of the due index begin.</summary>
/// <remarks>The leader scans, finds no waiting job below the new floor, and proposes this command. But a client may
/// create an overdue job between the scan and the apply. The floor would then hide that job for ever. So the command
/// names the log index of its scan, and is refused if a later entry has inserted a row below the floor. The simulator's
/// rule <c>due-floor</c> checks this.</remarks>
public sealed record AdvanceDueFloor : JobCommand
{
    public override JobCommandKind Kind => JobCommandKind.AdvanceDueFloor;

    /// <summary>The new floor; it must be higher than the old one.</summary>
    public UnixMs Floor { get; init; }

    /// <summary>The applied index at which the leader scanned.</summary>
    public LogIndex AsOf { get; init; }

    internal static AdvanceDueFloor Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Floor = reader.Time(), AsOf = new LogIndex(reader.VarI64()) };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.VarI64(Floor.Value);
        writer.VarI64(AsOf.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var isLate = vnode.Inserts.HasInsertBelow(Floor, AsOf);
        if (Floor <= vnode.DueFloor || isLate || AsOf >= vnode.Applied)
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        vnode.DueFloor = Floor;
        return vnode.Done();
    }
}
