using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Calls;

/// <summary>Reads a lane. The key is the lane's. A lane without a row is empty, and has the default limits.</summary>
public sealed record GetLane : KeyedRead, IReturns<LaneView>
{
    internal override JobAnswer Read(JobStateMachine vnode)
    {
        var jobs = vnode.VNode.Jobs;
        return new JobAnswer(ErrorCode.None) { Body = LaneView.Of(jobs.Lanes.Find(Key) ?? new LaneRow(Key), jobs) };
    }
}
