using TimeMachine.Core.Log;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>Keeps the files of a log as large as the log wants them.</summary>
internal sealed class LogGrowth(IGrowingDisk? disk, IBackground background, INodeClock clock)
{
    /// <summary>Call it before the recovered log allocates a slot. A small log gets its full size here, unless it may
    /// grow with the load: a follower must be able to store each entry of its leader.</summary>
    /// <exception cref="DiskFullException">There is no room for the full size.</exception>
    public void Begin(NodeLog log)
    {
        var hasRoom = disk?.TryResizeLog(log.Options.SegmentBytes) ?? true;
        if (hasRoom && log.TryTakeGrowth(clock.Now, out var segmentBytes))
        {
            hasRoom = disk!.TryResizeLog(segmentBytes);
            log.OnGrown(hasRoom, clock.Now);
        }

        DiskFullException.ThrowIf(!hasRoom, "The disk has no room for the full size of the log.");
    }

    /// <summary>Called in each turn.</summary>
    public void Advance(NodeLog log)
    {
        if (log.TryTakeGrowth(clock.Now, out var segmentBytes))
        {
            background.Run(BackgroundKind.Snapshots, () => Grow(log, segmentBytes));
        }
    }

    private void Grow(NodeLog log, int segmentBytes)
    {
        var hasRoom = disk!.TryResizeLog(segmentBytes);
        background.Post(() => log.OnGrown(hasRoom, clock.Now));
    }
}
