using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Sets the limits of a lane, which no job can then change, or removes them. The key is the lane's. The answer
/// has a <see cref="LaneView"/>.</summary>
public sealed record FixLane : KeyedCommand
{
    public override JobCommandKind Kind => JobCommandKind.FixLane;

    /// <summary>The default value removes the fixed limits.</summary>
    public LaneTerms Limits { get; init; }

    /// <summary>Whether the lane keeps its existing fixed limits, as in a restore.</summary>
    public bool IfUnset { get; init; }

    internal override bool NeedsRetention => false;

    internal static FixLane Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Key = reader.Key(), Limits = LaneTerms.ReadOptional(ref reader), IfUnset = reader.Bool() };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        Limits.WriteOptional(writer);
        writer.Bool(IfUnset);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var lanes = vnode.Jobs.Lanes;
        var isNew = Limits.IsSet && lanes.Find(Key) is not { FixedTerms.IsSet: true };
        if (isNew && CheckRoom(vnode) is { } refused)
        {
            return refused;
        }

        var lane = lanes.Open(Key);
        if (isNew || !IfUnset)
        {
            lane.SetFixedTerms(Limits, Time);
        }

        // The answer must show the holders under the new limits.
        vnode.Places.Settle();
        return vnode.Done() with { IsNew = isNew, Body = LaneView.Of(lane, vnode.Jobs) };
    }

    private static JobAnswer? CheckRoom(ApplyContext vnode) => vnode.Jobs.Lanes.FixedCount >= vnode.Options.LiveJobsMax
        ? new JobAnswer(ErrorCode.VNodeFull)
        : vnode.CheckGrowth(addsJob: false, addsBytes: true);
}
