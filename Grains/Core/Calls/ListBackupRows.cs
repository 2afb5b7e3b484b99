using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Lists whole rows of jobs, for a backup.</summary>
public sealed record ListBackupRows : ListCall<BackupRow>
{
    /// <summary>Whether a row has both an unfinished version and its successor. Otherwise it has only the successor.
    /// </summary>
    public bool KeepsWork { get; init; }

    public override FeatureLevel LevelNeeded => FeatureLevel.First.With(FeatureLevel.KeptWork, KeepsWork);

    private protected override byte Space => RowSpace.Jobs;

    internal static ListBackupRows Read(ref ByteReader reader) => new()
    {
        Range = ListRange.Read(ref reader),
        KeepsWork = reader.Remaining > 0 && reader.Closed(1, 1) == 1,
    };

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        if (KeepsWork)
        {
            writer.U8(1);
        }
    }

    private protected override BackupRow? Find(JobStateMachine vnode, JobKey key) => vnode.GetForBackup(key, KeepsWork);

    private protected override bool HasRow(JobStateMachine vnode, JobKey key)
    {
        var hasLane = vnode.VNode.Probe.Lanes.HasLaneOf(key);
        return base.HasRow(vnode, key) && hasLane;
    }
}
