using TimeMachine.Core.Catalog;

namespace TimeMachine.Core.Triggering;

/// <summary>The limits and intervals of a <see cref="TriggerEngine"/>. Their ranges are not checked here.</summary>
public sealed record TriggerOptions
{
    /// <summary>The cluster's number of vnodes. The node sets it from its own options.</summary>
    public int VNodeCount { get; init; } = 1;

    /// <summary>The largest payload that the log accepts, in bytes. The node sets it from its own options. A larger
    /// proposal would be refused each time that it is repeated.</summary>
    public int EntryBytesMax { get; init; } = int.MaxValue;

    /// <summary>How far ahead jobs are kept in memory, in ms; at most 65,000. The window shrinks when memory is
    /// full.</summary>
    public int WindowMs { get; init; } = 60_000;

    /// <summary>The size below which the window does not shrink, in ms.</summary>
    public int WindowMinMs { get; init; } = 1_000;

    /// <summary>The maximum number of waiting jobs in memory. The others are read from disk later.</summary>
    public int ArmedMax { get; init; } = 200_000;

    /// <summary>The maximum number of one route's waiting jobs in memory; three times as many for jobs that are about
    /// to be due. The route's other jobs stay on disk until there is room.</summary>
    public int RouteArmedMax { get; init; } = 3_072;

    /// <summary>Jobs beyond a route's share move to its backlog at this lateness, in ms.</summary>
    public int RefileOverflowAfterMs { get; init; } = 300_000;

    /// <summary>The maximum number of jobs that wait for admission. Above it, jobs move to backlogs.</summary>
    public int QueuedMax { get; init; } = 16_384;

    /// <summary>The maximum number of unsettled claims, including proposed ones. Each may need a connection.</summary>
    public int ClaimsMax { get; init; } = 4_096;

    /// <summary>The most bytes of metas above 4 KiB in unsettled claims. At the limit, such jobs wait. An open webhook
    /// also holds a copy of its meta.</summary>
    public long ClaimBytesMax { get; init; } = 256L << 20;

    /// <summary>The bytes of jobs on their way to this node's polls, at which it grants no further slots.</summary>
    public long PullBytesMax { get; init; } = 64L << 20;

    /// <summary>The maximum number of jobs that workers hold. One route gets at most half of it.</summary>
    public int LeasesMax { get; init; } = 16_384;

    /// <summary>The same limit for each vnode that the node leads. It leaves half of
    /// <see cref="Jobs.JobOptions.ClaimsMax"/> to webhooks.</summary>
    public int LeasesPerVNodeMax { get; init; } = 4_096;

    /// <summary>Whether the node runs only for a tool. The jobs of all webhook routes then wait as if their routes were
    /// paused, and schedules create no jobs.</summary>
    public bool IsInspected { get; init; }

    /// <summary>The maximum number of claims, and so of connections, per route.</summary>
    public int ConnectionsPerRouteMax { get; init; } = 256;

    /// <summary>The claim limit of a route whose recipient has not accepted a job recently.</summary>
    public int ConnectionsAtStart { get; init; } = 10;

    /// <summary>A route's claim limit falls back to <see cref="ConnectionsAtStart"/> after this time without an
    /// accepted job, in ms. A silent route counts as untried after this time without a claim.</summary>
    public int ProvenForMs { get; init; } = 120_000;

    /// <summary>A route counts as slow if one of its claims holds a connection for longer than this, in ms.</summary>
    public int QuickMs { get; init; } = 1_000;

    /// <summary>A route is held when this many different jobs or lanes fail in a row.</summary>
    public int FailuresToHold { get; init; } = 10;

    /// <summary>This many more lanes may fail in a row within <see cref="QuickMs"/> after an accepted job.</summary>
    public int ExcusedLanesMax { get; init; } = 128;

    /// <summary>The longest hold for a delay that lanes have requested, in ms.</summary>
    public int HoldForLanesMaxMs { get; init; } = 15_000;

    /// <summary>The length of a route's first hold, in ms. It doubles with each failed probe.</summary>
    public int HoldMinMs { get; init; } = 100;

    /// <summary>The longest hold, in ms, unless the recipient requests a longer one.</summary>
    public int HoldMaxMs { get; init; } = 5_000;

    /// <summary>The least interval at which a held route probes with untried jobs, in ms.</summary>
    public int UntriedProbeMs { get; init; } = 200;

    /// <summary>The least time after which the request of a lane may count as hanging, in ms.</summary>
    public int StallMs { get; init; } = 50;

    /// <summary>If a recipient accepts only one job at a time, more are tried after this many jobs.</summary>
    public int PacedJobs { get; init; } = 16;

    /// <summary>The maximum number of jobs that one turn of the node's thread takes from the wheel. Admission starts no
    /// further round in a turn that has made this many claims.</summary>
    public int TurnJobsMax { get; init; } = 1_000;

    /// <summary>Once a turn of the node's thread has read this many rows, scans wait for the next turn.</summary>
    public int TurnRowsMax { get; init; } = 500;

    /// <summary>How early a job may be claimed, in ms. The state machine refuses earlier claims.</summary>
    public int ClaimLeadMs { get; init; } = 32;

    /// <summary>The interval at which due jobs are queued, in ms. The outcomes of delivered jobs also wait for the next
    /// step. All nodes follow the due clock, so the claims and outcomes of one step share a few syncs.</summary>
    public int ClaimStepMs { get; init; } = 16;

    /// <summary>The maximum number of claims that a route makes before the next route has its turn.</summary>
    public int RouteQuantum { get; init; } = 64;

    /// <summary>The smallest <see cref="HerdPace.UncommittedMax"/>.</summary>
    public int HerdCommandsMin { get; init; } = 24;

    /// <summary>A request must be written within this time after its claim was proposed, in ms. The permits of limited
    /// routes rely on this.</summary>
    public int SendWithinMs { get; init; } = 1_000;

    /// <summary>How long a claim may wait for its connection, in ms; must exceed the sender's own limit. If the
    /// connection opens after <see cref="SendWithinMs"/>, the sender keeps it for the next claim.</summary>
    public int ConnectWithinMs { get; init; } = 65_000;

    /// <summary>How long to wait for the sender's report after an attempt's timeout, in ms. The attempt then counts as
    /// timed out. The second half of the wait starts only when the engine notices that the first half is over, because
    /// reports may still be queued after a pause of the process.</summary>
    public int AttemptGraceMs { get; init; } = 5_000;

    /// <summary>A request times out after this many ms even if its recipient's queue still moves.</summary>
    public int QueueWaitMaxMs { get; init; } = 3_600_000;

    /// <summary>How long a new leader waits for the outcomes of inherited claims, in ms.</summary>
    public int InheritGraceMs { get; init; } = 100;

    /// <summary>How long an inherited claim counts as open after its node reported it, in ms.</summary>
    public int OpenElsewhereMs { get; init; } = 1_000;

    /// <summary>How long a new leader waits for a report after a planned handover, in ms. As long as the old
    /// leader responds, a late report only means that a machine is busy.</summary>
    public int HandoverGraceMs { get; init; } = 5_000;

    /// <summary>After a node has been silent for this many ms, <see cref="HandoverGraceMs"/> ends for its claims. The
    /// value leaves time to send their jobs within a second of the failure.</summary>
    public int HandoverSilenceMs { get; init; } = 750;

    /// <summary>How long a refused proposal waits before it is made again, in ms.</summary>
    public int ProposeAgainMs { get; init; } = 20;

    /// <summary>How many times an outcome is forwarded to the group's new leader, unless it is applied earlier. The
    /// count starts again while no leader is known.</summary>
    public int ForwardTries { get; init; } = 20;

    /// <summary>The longest interval between the forwards of an outcome, in ms.</summary>
    public int ForwardEveryMs { get; init; } = 300;

    /// <summary>The interval between a group's sweeps, in ms. A sweep recovers jobs whose timers were lost.</summary>
    public int SweepMs { get; init; } = 1_000;

    /// <summary>The interval between the sweeps of a group without changes, in ms.</summary>
    public int QuietSweepMs { get; init; } = 10_000;

    /// <summary>The watermark stays at least this far behind the due clock, in ms.</summary>
    public int WatermarkLagMs { get; init; } = 5_000;

    public int ScanRowsMax { get; init; } = 1_000;

    /// <summary>A scan counts as lost after this time without a result, in ms.</summary>
    public int ScanLostMs { get; init; } = 10_000;

    /// <summary>The number of a route's jobs that stay in memory while the route cannot keep up.</summary>
    public int RouteQueueKeep { get; init; } = 1_024;

    public int BacklogRows { get; init; } = 128;

    /// <summary>A route's due jobs move to its backlog after it has been blocked for this time, in ms.</summary>
    public int RefileAfterMs { get; init; } = 1_000;

    /// <summary>The maximum number of jobs that one turn moves to backlogs or ends without an attempt.
    /// <see cref="HerdPace.RoomToLeave"/> also uses it as a limit on such uncommitted commands.</summary>
    public int RefileBatch { get; init; } = 256;

    /// <summary>A blocked route is checked again after this time, in ms, unless an event unblocks it earlier.</summary>
    public int BlockedRetryMs { get; init; } = 500;

    /// <summary>How often admission checks whether the route table is confirmed again while jobs wait, in ms.</summary>
    public int SlotRetryMs { get; init; } = 10;

    /// <summary>A job is given up if it has been queued for this time, in ms, and its route is missing from a confirmed
    /// route table.</summary>
    public int RouteGoneMs { get; init; } = 2_500;

    /// <summary>The minimum interval between moves of the due floor, and the minimum size of a move, in ms.</summary>
    public int FloorStepMs { get; init; } = 30_000;

    /// <summary>The interval between moves of the floors of finished jobs, in ms.</summary>
    public int FinishedFloorEveryMs { get; init; } = 600_000;

    /// <summary>How long delivered, cancelled and expired jobs stay readable, in ms.</summary>
    public long FinishedRetentionMs { get; init; } = DatabaseDefaults.UsualFinishedRetentionMs;

    /// <summary>How far the floor of dead and unknown jobs is behind the time, in ms. The stored jobs of all releases
    /// count their retention from this distance.</summary>
    public long DeadFloorLagMs { get; init; } = 7 * 24 * 3_600_000L;

    /// <summary>The longest Retry-After that is obeyed, in ms.</summary>
    public int RetryAfterMaxMs { get; init; } = 86_400_000;

    /// <summary>Returns when a request counts as hanging if others take <paramref name="usualMs"/>, in ms.</summary>
    internal long StallMsBeside(long usualMs) => Math.Max(StallMs, 2 * usualMs);
}
