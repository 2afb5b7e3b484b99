namespace TimeMachine.Core.Log;

public sealed partial class NodeLog
{
    /// <summary>Returns an empty log that takes the place of another one with the same id. The node's identity and its
    /// cluster remember an epoch and a batch of that log, and would take lower ones for an older copy.</summary>
    internal static NodeLog After(LogOptions options, uint epoch, long batch) =>
        new(options, options.SegmentBytes) { _lastEpoch = epoch, SealedBatch = batch, SyncedBatch = batch };
}
