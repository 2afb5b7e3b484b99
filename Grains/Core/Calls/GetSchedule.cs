using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Calls;

/// <summary>Reads a schedule.</summary>
public sealed record GetSchedule : KeyedRead, IReturns<ScheduleView>
{
    public override FeatureLevel LevelNeeded => FeatureLevel.Schedules;

    internal override JobAnswer Read(JobStateMachine vnode) => vnode.GetSchedule(Key) is { } schedule
        ? new JobAnswer(ErrorCode.None, schedule.Row.Version) { Body = schedule }
        : new JobAnswer(ErrorCode.ScheduleNotFound);
}
