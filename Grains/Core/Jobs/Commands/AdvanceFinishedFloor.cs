using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Ends the retention of old finished jobs. They disappear at once, and merges remove their rows later.
/// </summary>
public sealed record AdvanceFinishedFloor : JobCommand
{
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
        if (!vnode.Rules.AreBefore04)
        {
            RaiseByClock(vnode);
            return vnode.Done();
        }

        var old = vnode.Jobs.Floors;
        vnode.Jobs.RaiseFloors(new PurgeFilter(
            Raised(old.FinishedFloor, Floor, Time, isBraked: true),
            Raised(old.DeadFloor, DeadFloor, Time, isBraked: true)));
        return vnode.Done();
    }

    /// <summary>A floor is a whole minute. It never covers the present minute, in which jobs may still end. The brake
    /// limits how many jobs are dropped while a clock is far ahead.</summary>
    private UnixMs Raised(UnixMs floor, UnixMs wanted, UnixMs now, bool isBraked)
    {
        var bounded = now.Value - Math.Max(0, Time - wanted);
        if (isBraked && floor != default)
        {
            bounded = Math.Min(bounded, floor.Value + RetentionClock.StepMsMax);
        }

        return new UnixMs(Math.Max(floor.Value, bounded / FinishedBuckets.MinuteMs * FinishedBuckets.MinuteMs));
    }

    private void RaiseByClock(ApplyContext vnode)
    {
        var finished = vnode.Jobs.Finished;
        var old = finished.Floors;
        var now = finished.Clock.At(Time);
        var brakeMs = old == default ? 0 : finished.Clock.BrakeMsAt(Time);
        var allowed = new PurgeFilter(
            Raised(old.FinishedFloor, Floor, now, isBraked: brakeMs > 0),
            Raised(old.DeadFloor, DeadFloor, now, isBraked: brakeMs > 0));
        var floors = new PurgeFilter(
            finished.Done.ReachTowards(allowed.FinishedFloor), finished.Kept.ReachTowards(allowed.DeadFloor));
        vnode.Jobs.RaiseFloors(floors);
        vnode.Output.IsRetentionCatchingUp |= floors != allowed;
        finished.Clock = new RetentionClock(Time, ReachedWith(floors, now), brakeMs);
    }

    /// <summary>The retention clock advances only as far as the floors, so a wrong time has no lasting effect. If an
    /// older version has left a floor in the future, the clock starts there, so its jobs get the usual retention.
    /// </summary>
    private UnixMs ReachedWith(PurgeFilter floors, UnixMs now)
    {
        var byFloor = floors.FinishedFloor + (Time - Floor) + FinishedBuckets.MinuteMs;
        return new UnixMs(Math.Max(floors.DeadFloor.Value, Math.Min(now.Value, byFloor.Value)));
    }
}
