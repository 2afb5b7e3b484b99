using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Raft;

namespace TimeMachine.Grains.Hosting;

/// <summary>A metric without labels that is read on the node's thread. Names that end in "_total" are counters since
/// the start of the node; the others are gauges.</summary>
internal sealed record NodeInstrument(string Name, string Description, Func<NodeLoop, double> Read)
{
    public static readonly IReadOnlyList<NodeInstrument> All =
    [
        new("clock_skew_seconds", "How far the node's clock is ahead of the lower median of all.",
            loop => loop.Core.Clock.SkewMs(loop.Now) / 1_000.0),
        new("due_ahead_of_wall_seconds", "How far the clock that triggers follow is ahead of the node's wall clock.",
            loop => loop.Core.Clock.AheadOfWallMs / 1_000.0),
        new("armed_jobs", "Jobs in memory that are due soon.", loop => loop.Core.Trigger.PendingCount),
        new("open_claims", "Claims without an outcome.", loop => loop.Core.Trigger.ClaimCount),
        new("open_leases", "Jobs that workers hold, in the vnodes that the node leads.",
            loop => loop.Core.Trigger.LeaseCount),
        new("feature_level", "The feature level that the cluster uses.", loop => loop.Core.Engine.Level.Value),
        new("feature_level_max", "The highest feature level that the node reads.",
            loop => loop.Core.Engine.LevelMax.Value),
        new("leaders", "Vnodes that the node leads.",
            loop => loop.Core.Engine.Groups.Count(raft => raft.Role == RaftRole.Leader && !raft.Group.IsSystem)),
        new("replicas", "Replicas of vnodes that the node has.",
            loop => loop.Core.Replicas.Count(replica => !replica.Group.IsSystem)),
        new("quiet_replicas", "Replicas on the node that are idle, and need no heartbeats.",
            loop => loop.Core.Engine.QuietCount),
        new("cut_links", "Running nodes with which this node cannot exchange messages.",
            loop => NodeReports.CountCutLinks(loop)),
        new("damaged_vnodes", "Vnodes whose replica on the node is damaged or lost, and not replaced yet.",
            loop => loop.DamagedCount),
        new("disk_errors_total", "File operations that failed, and that the node repeats.",
            loop => loop.DiskErrorCount),
        new("unapplied_entries", "Entries in the log that are not applied yet.",
            loop => loop.Core.Engine.Groups.Sum(raft => raft.Log.LastIndex - raft.AppliedIndex)),
        new("log_segments", "Segments of the node's log in use.", loop => loop.Core.Engine.Log.SegmentCount),
        new("storage_full", "1 if the node's disk takes no new work.",
            loop => loop.Core.Engine.IsStorageFullOn(loop.Core.Self) ? 1 : 0),
        new("memory_waits_total", "Tries to store new jobs that had to wait because memory was short.",
            loop => loop.Core.MemoryWaitCount),
        new("wheel_missed_total", "Due jobs that were missing in memory.",
            loop => loop.Core.Trigger.Counters.WheelMissed),
        new("claims_total", "Claims proposed.", loop => loop.Core.Trigger.Counters.ClaimsProposed),
        new("claims_refused_total", "Claims that had no effect.", loop => loop.Core.Trigger.Counters.ClaimsRefused),
        new("claims_inherited_total", "Claims taken over from an earlier leader.",
            loop => loop.Core.Trigger.Counters.ClaimsInherited),
        new("sends_released_total", "Claims released without sending.",
            loop => loop.Core.Trigger.Counters.SendsReleased),
        new("jobs_created_total", "Jobs created.", loop => loop.Core.Tally.CreatedCount),
        new("jobs_expired_total", "Jobs that expired.", loop => loop.Core.Trigger.Counters.JobsExpired),
        new("undecided_jobs", "Stored dead and unknown jobs, in the vnodes that the node leads.",
            loop => LedVNodes(loop).Sum(vnode => vnode.DeadCount + vnode.InDoubtCount)),
        new("retention_lag_seconds", "How far retention is from the clock, in the vnodes that the node leads.",
            loop => LedVNodes(loop).Max(vnode => RetentionLagMs(vnode, loop)) / 1_000.0 ?? 0),
        new("lane_waiting_jobs", "Jobs that wait for a place in a lane, in the vnodes that the node leads.",
            loop => LedVNodes(loop).Sum(vnode => vnode.ParkedCount)),
        new("lane_oldest_due_seconds", "How far the oldest job that waits in a lane is past its trigger time.",
            loop => loop.Core.LaneWaitMs / 1_000.0),
        new("schedules", "Schedules in the vnodes that the node leads.",
            loop => LedVNodes(loop).Sum(vnode => vnode.ScheduleCount)),
        new("schedules_overdue", "Overdue schedules in the vnodes that the node leads.",
            loop => LedVNodes(loop).Sum(vnode => vnode.OverdueScheduleCount)),
        new("schedule_lag_seconds", "How long the most urgent schedule has waited for the node.",
            loop => Math.Max(0, LedVNodes(loop).Max(vnode => loop.Core.Clock.Own(loop.Now) - vnode.NextWake) ?? 0)
                / 1_000.0),
        new("schedule_jobs_total", "Jobs that schedules have created.", loop => loop.Core.Tally.OccurrenceCount),
        new("schedules_moved_total", "Next times that new time-zone data has changed.",
            loop => loop.Core.Tally.MovedCount),
        new("messages_refused_total", "Messages of other nodes that were malformed or of an unknown version.",
            loop => loop.Refused),
    ];

    public bool IsCounter => Name.EndsWith("_total", StringComparison.Ordinal);

    private static long? RetentionLagMs(JobStateMachine vnode, NodeLoop loop) =>
        vnode.RetentionLagMs(loop.Core.Clock.Own(loop.Now), DatabaseDefaults.UsualFinishedRetentionMs);

    private static IEnumerable<JobStateMachine> LedVNodes(NodeLoop loop) => loop.Core.Replicas
        .Where(static replica => replica.ArmedTerm != default)
        .Select(static replica => replica.Machine).OfType<JobStateMachine>();
}
