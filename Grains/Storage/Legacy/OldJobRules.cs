using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.Legacy;

/// <summary>Applies one command of format 1 to today's rows, with exactly the effect that it had in that format.
/// </summary>
/// <remarks>
/// Replicas convert their rows at different checkpoints, and replay the entries after them. They stay equal only if
/// converting and applying commute, so these rules and their limits never change. They produce no answers and no
/// effects: the proposers have ended, and a new leader finds its work in the state.
/// </remarks>
internal readonly partial struct OldJobRules(ApplyContext vnode, CommandNumber number)
{
    private const int FencesMax = 65_536;

    private JobTable Jobs => vnode.Jobs;

    /// <summary>The highest time of all commands so far.</summary>
    private UnixMs LogTime => vnode.Clock.Last;

    public static void Apply(ApplyContext vnode, ReadOnlyMemory<byte> payload)
    {
        foreach (var (position, command) in OldJobEntry.Decode(payload).Index())
        {
            vnode.Clock = ClockAt(command.Time > vnode.Clock.Last ? command.Time : vnode.Clock.Last);
            new OldJobRules(vnode, CommandNumber.At(vnode.Applied, position)).Apply(command);
        }
    }

    /// <summary>Returns the log clock that stands for the log time of format 1.</summary>
    public static LogClock ClockAt(UnixMs logTime) => new(new MonoMs(logTime.Value), logTime);

    private void Apply(JobCommand command)
    {
        switch (command)
        {
            case ClientCommand request:
                Request(request, Jobs.Find(request.Key));
                break;
            case VersionCommand change:
                if (Jobs.Find(change.Key) is { } row && row.Version == change.Version)
                {
                    Change(change, row);
                }

                break;
            case AdvanceDueFloor advance:
                var isLate = vnode.Inserts.HasInsertBelow(advance.Floor, advance.AsOf) || advance.AsOf >= vnode.Applied;
                if (!isLate && advance.Floor > vnode.DueFloor)
                {
                    vnode.DueFloor = advance.Floor;
                }

                break;
            case AdvanceFinishedFloor advance:
                var (finished, dead) = Jobs.Floors;
                Jobs.RaiseFloors(new PurgeFilter(Raised(finished, advance.Floor), Raised(dead, advance.DeadFloor)));
                break;
            case FenceRoute fence:
                vnode.Fences.TryAdd(fence.Route, fence.RouteRevision, FencesMax);
                break;
            default:
                Invariant.Fail("not a command of format 1");
                break;
        }
    }

    private UnixMs Raised(UnixMs floor, UnixMs wanted)
    {
        var minute = Math.Max(0, Math.Min(wanted.Value, LogTime.Value)) / FinishedBuckets.MinuteMs;
        return new UnixMs(Math.Max(floor.Value, minute * FinishedBuckets.MinuteMs));
    }

    private void Put(JobKey key, JobRow? old, JobRow next) => Jobs.Put(key, old, OldFields.WithTriggerTimes(next));

    private void Wait(JobKey key, JobRow? old, JobRow next)
    {
        vnode.NoteDue(next.Due);
        Put(key, old, next with { InBacklog = false });
    }

    private void Finish(JobKey key, JobRow old, JobRow next, JobState state) =>
        Put(key, old, next.EndedAs(state, ReplayRules.First, LogTime, LogTime));
}
