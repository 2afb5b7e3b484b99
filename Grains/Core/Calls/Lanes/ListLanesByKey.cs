using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Calls;

/// <summary>Lists the lanes in which jobs wait for a place, and those whose limits an operator has set.</summary>
public sealed record ListLanesByKey : ListCall<LaneView>
{
    public override FeatureLevel LevelNeeded => FeatureLevel.LanePages;

    private protected override byte Space => RowSpace.Lanes;

    private protected override LaneView? Find(JobStateMachine vnode, JobKey key) =>
        vnode.VNode.Jobs.Lanes.Find(key) is { } lane && IsListed(lane) ? LaneView.Of(lane, vnode.VNode.Jobs) : null;

    private protected override bool HasRow(JobStateMachine vnode, JobKey key) =>
        !vnode.Probe.IsActive
        || (vnode.Probe.TryPeek(LaneKeys.Row(key), out var value, FollowBlocker)
            && (BlockerOf(key, value) is not { } job || vnode.VNode.Probe.HasJob(job)));

    private static bool IsListed(LaneRow lane) => lane.ParkedCount > 0 || lane.FixedTerms.IsSet;

    private static byte[]? FollowBlocker(byte[] key, ReadOnlyMemory<byte> value) =>
        BlockerOf(RowKeys.JobOf(key.AsSpan(1)), value) is { } job ? [RowSpace.Jobs, .. job.Bytes] : null;

    private static JobKey? BlockerOf(JobKey key, ReadOnlyMemory<byte> value) =>
        !value.IsEmpty && LaneRow.Decode(key, value.Span) is { Holders: [var first, ..] } lane && IsListed(lane)
            ? first.Position.Job
            : null;
}
