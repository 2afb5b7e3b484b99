using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Ends the retention of old finished jobs. They disappear at once, and merges remove their rows later.
/// </summary>
public sealed record AdvanceFinishedFloor : JobCommand
{
    /// <summary>The most that one command raises a floor, in ms. Leaders propose one every ten minutes. So the floors
    /// catch up within hours after a pause, and a clock that is years ahead for an hour drops few jobs.</summary>
    private const int StepMsMax = 3_600_000;

    public override JobCommandKind Kind => JobCommandKind.AdvanceFinishedFloor;

    /// <summary>The new floor of delivered, cancelled and expired jobs.</summary>
    public UnixMs Floor { get; init; }

    /// <summary>The new floor of dead and unknown jobs.</summary>
    public UnixMs DeadFloor { get; init; }

    internal static AdvanceFinishedFloor Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Floor = reader.Time(), DeadFloor = reader.Time() };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.VarI64(Floor.Value);
        writer.VarI64(DeadFloor.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var old = vnode.Jobs.Floors;
        vnode.Jobs.RaiseFloors(new PurgeFilter(Raised(old.FinishedFloor, Floor), Raised(old.DeadFloor, DeadFloor)));
        return vnode.Done();
    }

    /// <summary>A floor is a whole minute. It never covers the command's own minute, in which jobs may still end.
    /// </summary>
    private UnixMs Raised(UnixMs floor, UnixMs wanted)
    {
        var bounded = Math.Min(wanted.Value, Time.Value);
        bounded = floor == default ? bounded : Math.Min(bounded, floor.Value + StepMsMax);
        return new UnixMs(Math.Max(floor.Value, bounded / FinishedBuckets.MinuteMs * FinishedBuckets.MinuteMs));
    }
}
