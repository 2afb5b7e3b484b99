using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Calls;

/// <summary>Lists the lanes whose limits an operator has set, for a backup. The items have only their limits.</summary>
public sealed record ListFixedLanes : ListCall<LaneView>
{
    private protected override byte Space => RowSpace.Lanes;

    private protected override LaneView? Find(JobStateMachine vnode, JobKey key) =>
        vnode.VNode.Jobs.Lanes.Find(key) is { FixedTerms.IsSet: true } lane
            ? new LaneView(key, lane.FixedTerms, ParkedCount: 0, HolderCount: 0) { IsFixed = true }
            : null;

    private protected override bool HasRow(JobStateMachine vnode, JobKey key) => vnode.Probe.Has(LaneKeys.Row(key));
}
