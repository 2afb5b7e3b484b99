namespace TimeMachine.Core.Log;

/// <summary>Rebuilds a node log from its segment files. Cuts the torn tail, finds damage and the affected groups, and
/// positions the log so that the cut records can never be read again.</summary>
/// <remarks>
/// Recovery changes nothing on disk. The log continues in a new segment, whose epoch is higher than any in any slot and
/// whose header records the cut. After a crash before that header is durable, recovery finds the same cut again.
/// </remarks>
public static class LogRecovery
{
    /// <summary>The exclusive upper bound of slot numbers.</summary>
    public const int SlotsLimit = 65_536 + 64;

    /// <summary>Recovers the log, or creates an empty one if there are no files.</summary>
    /// <param name="options">The log id and segment size must be those that the log was written with.</param>
    /// <param name="images">All slot files. Each must be synced before it is read.</param>
    /// <param name="now">The age of recovered segments counts from here.</param>
    /// <param name="checkpoints">Without it, each lost record counts as needed.</param>
    /// <returns>The result, whose payloads are slices of the files. Corrupt content never throws.</returns>
    /// <exception cref="InvariantViolationException">An option or a slot number is out of range.</exception>
    public static LogRecoveryResult Recover(
        LogOptions options, IReadOnlyList<SegmentImage> images, MonoMs now, LogCheckpoints? checkpoints = null)
    {
        foreach (var image in images)
        {
            Invariant.Require(image.Slot is >= 0 and < SlotsLimit);
        }

        var scan = LogScan.Of(options, images);
        if (scan.Status != LogRecoveryStatus.Recovered)
        {
            return new LogRecoveryResult { Status = scan.Status, ForeignCount = scan.ForeignCount };
        }

        var plan = RecoveryPlan.Of(options, scan);
        var replay = RecoveryReplay.Of(plan);
        var groups = replay.Finish(checkpoints);
        var log = new NodeLog(options, scan.SegmentBytes);
        log.Restore(new RestorePoint(images, plan, scan.HighestEpoch, now), replay);
        log.RaiseLevel(scan.Level);
        return new LogRecoveryResult
        {
            Status = LogRecoveryStatus.Recovered,
            Log = log,
            Groups = groups,
            DeadReplicas = replay.Dead.ConvertAll(dead => (dead.Group, dead.Replica)),
            IsTailCut = plan.IsTailCut,
            TailSlot = plan.TailSlot,
            TailOffset = plan.Tail.Offset,
            NextBatch = log.SealedBatch + 1,
            IsFramingLost = replay.IsFramingLost,
            IsSegmentLost = plan.IsSegmentLost,
            DamageCount = replay.DamageCount,
            NewestEpoch = scan.NewestEpoch,
            ForeignCount = scan.ForeignCount,
        };
    }
}
