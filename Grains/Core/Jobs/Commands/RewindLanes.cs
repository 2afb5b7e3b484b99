using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Visits lanes that no other command may visit for a long time. Like any command, it upgrades their rows, and
/// ends their waits if the clock has stepped back. See <see cref="ClockSteps"/>.</summary>
public sealed record RewindLanes : JobCommand
{
    public const int LanesMax = 32;

    public override JobCommandKind Kind => JobCommandKind.RewindLanes;

    /// <summary>At most <see cref="LanesMax"/>.</summary>
    public IReadOnlyList<JobKey> Lanes { get; init; } = [];

    /// <summary>The rewind that this command ends; none if lanes are left.</summary>
    public CommandNumber Ends { get; init; }

    internal static RewindLanes Read(in CommandHead head, ref ByteReader reader)
    {
        var lanes = new List<JobKey>();
        for (var count = reader.VarInt(LanesMax); count > 0 && !reader.Failed; count--)
        {
            lanes.Add(reader.Key());
        }

        return new RewindLanes { Head = head, Lanes = lanes, Ends = reader.Number() };
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.VarInt(Lanes.Count);
        foreach (var lane in Lanes)
        {
            writer.Bytes(lane.Bytes);
        }

        writer.VarI64(Ends.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var lanes = vnode.Jobs.Lanes;
        lanes.NoteTime(vnode.Number, Time);
        lanes.Clock.EndRewind(Ends);
        foreach (var key in Lanes)
        {
            lanes.Open(key);
        }

        return vnode.Done();
    }
}
