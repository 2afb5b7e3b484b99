using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Lists whole rows of jobs, for a backup.</summary>
public sealed record ListBackupRows : ListCall<BackupRow>
{
    /// <summary>Without this byte, a node of 0.5.0 would leave out the versions that have a successor.</summary>
    private const byte Mark = 1;

    private protected override byte Space => RowSpace.Jobs;

    internal static ListBackupRows Read(ref ByteReader reader)
    {
        var call = new ListBackupRows { Range = ListRange.Read(ref reader) };
        reader.Closed(Mark, Mark);
        return call;
    }

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        writer.U8(Mark);
    }

    private protected override BackupRow? Find(JobStateMachine vnode, JobKey key) => vnode.GetForBackup(key);

    private protected override bool HasRow(JobStateMachine vnode, JobKey key)
    {
        var hasLane = vnode.VNode.Probe.Lanes.HasLaneOf(key);
        return base.HasRow(vnode, key) && hasLane;
    }
}
