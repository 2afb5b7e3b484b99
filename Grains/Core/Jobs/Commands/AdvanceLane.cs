using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Refills the list of a lane's next jobs, or deletes an empty lane after its gap. The key is the lane's.
/// </summary>
public sealed record AdvanceLane : KeyedCommand
{
    public override JobCommandKind Kind => JobCommandKind.AdvanceLane;

    /// <summary>The lane's step when the leader read it. The command is refused if the lane has another.</summary>
    public CommandNumber Step { get; init; }

    /// <summary>The first unlisted jobs that the leader has found.</summary>
    public IReadOnlyList<LanePosition> Found { get; init; } = [];

    /// <summary>The last position that the leader has read; null if it has not scanned.</summary>
    public LanePosition? End { get; init; }

    internal override bool NeedsRetention => false;

    internal static AdvanceLane Read(in CommandHead head, ref ByteReader reader)
    {
        var key = reader.Key();
        var step = reader.Number();
        var found = new List<LanePosition>();
        for (var count = reader.VarInt(LaneRow.ListedMax); count > 0; count--)
        {
            found.Add(LanePosition.Read(key, ref reader));
        }

        LanePosition? end = reader.Bool() ? LanePosition.Read(key, ref reader) : null;
        return new AdvanceLane { Head = head, Key = key, Step = step, Found = found, End = end };
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Step.Value);
        writer.VarInt(Found.Count);
        foreach (var position in Found)
        {
            position.Write(writer);
        }

        writer.Bool(End is not null);
        End?.Write(writer);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var lane = vnode.Jobs.Lanes.Open(Key);
        if (End is not { } end)
        {
            // Closing the lane deletes it.
            return vnode.Done();
        }

        if (!lane.NeedsRefill || lane.Step != Step)
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        vnode.Jobs.LaneMembers.Refill(lane, Found, end);
        lane.Step = vnode.Number;
        return vnode.Done();
    }
}
