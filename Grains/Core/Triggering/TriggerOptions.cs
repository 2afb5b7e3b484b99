using TimeMachine.Core.Routes;

namespace TimeMachine.Core.Triggering;

/// <summary>Limits of a node's triggering. Plain values; the shell checks their ranges.</summary>
public sealed record TriggerOptions
{
    /// <summary>
    /// How far ahead jobs are kept in memory, in ms: at most 65,000. It shrinks when memory is used up.
    /// </summary>
    public int WindowMs { get; init; } = 60_000;

    /// <summary>The shortest window, in ms.</summary>
    public int WindowMinMs { get; init; } = 1_000;

    /// <summary>The most waiting jobs in memory; the rest is read later by cursor.</summary>
    public int ArmedMax { get; init; } = 200_000;

    /// <summary>The most waiting jobs of one route in memory. The limit triples for jobs that are about to be due.
    /// Its other jobs stay on disk until there is room.</summary>
    public int RouteArmedMax { get; init; } = 3_072;

    /// <summary>Jobs beyond a route's share move to its backlog at this lateness, in ms.</summary>
    public int RefileOverflowAfterMs { get; init; } = 300_000;

    /// <summary>The most due jobs in memory that wait for admission; above it, jobs move to backlogs.</summary>
    public int QueuedMax { get; init; } = 16_384;

    /// <summary>The most claims that are committed or proposed and not resolved: each may need a connection.</summary>
    public int ClaimsMax { get; init; } = 4_096;

    /// <summary>The most claims, and so connections, of one route.</summary>
    public int ConnectionsPerRouteMax { get; init; } = 256;

    /// <summary>The claims that a route may have before its recipient has accepted any job lately.</summary>
    public int ConnectionsAtStart { get; init; } = 10;

    /// <summary>How long what a recipient could take counts as known, in ms, if it accepts nothing.</summary>
    public int ProvenForMs { get; init; } = 120_000;

    /// <summary>A claim that holds its connection for longer makes its route slow, in ms.</summary>
    public int QuickMs { get; init; } = 1_000;

    /// <summary>So many different jobs that fail in a row hold their route.</summary>
    public int FailuresToHold { get; init; } = 10;

    /// <summary>How long a route is held the first time, in ms; it doubles with every probe that fails.</summary>
    public int HoldMinMs { get; init; } = 100;

    /// <summary>The longest hold that no recipient asked for, in ms.</summary>
    public int HoldMaxMs { get; init; } = 5_000;

    /// <summary>The longest hold of a route whose recipient responds and refuses job after job, in ms.</summary>
    public int HoldRespondingMs { get; init; } = 200;

    /// <summary>A recipient that accepts one job at a time gets more than one after so many.</summary>
    public int PacedJobs { get; init; } = 16;

    /// <summary>The most jobs that are taken up, and the most that are claimed, in one turn of the node's thread.
    /// </summary>
    public int TurnJobsMax { get; init; } = 4_000;

    /// <summary>Scans wait for the next turn of the node's thread once this turn has read so many rows.</summary>
    public int TurnRowsMax { get; init; } = 4_000;

    /// <summary>How far ahead of its due time a job is claimed, in ms. The state machine refuses more.</summary>
    public int ClaimLeadMs { get; init; } = 32;

    /// <summary>Jobs are taken up in steps of so many ms, and the outcomes of delivered jobs wait for the next step.
    /// All nodes follow the due clock, so the claims and outcomes of one step share a few syncs.</summary>
    public int ClaimStepMs { get; init; } = 16;

    /// <summary>The most claims of one route in a turn, before the next route has its turn.</summary>
    public int RouteQuantum { get; init; } = 64;

    /// <summary>By when a claim must be written, in ms after it was proposed. Leases of limited routes count on it.
    /// </summary>
    public int SendWithinMs { get; init; } = 1_000;

    /// <summary>How long a claim may wait for its connection, in ms: more than the sender's limit. One that comes after
    /// <see cref="SendWithinMs"/> is kept by the sender for the next claim.</summary>
    public int ConnectWithinMs { get; init; } = 65_000;

    /// <summary>
    /// How long after its timeout an attempt without a report of the sender counts as timed out, in ms: half of it, and
    /// the other half from when that was seen to be over: after a pause of the process, reports are still queued.
    /// </summary>
    public int AttemptGraceMs { get; init; } = 5_000;

    /// <summary>
    /// How long a new leader waits for the outcomes of inherited claims before it acts on them, in ms.
    /// </summary>
    public int InheritGraceMs { get; init; } = 100;

    /// <summary>How long an inherited claim counts as open after its node reported it, in ms.</summary>
    public int OpenElsewhereMs { get; init; } = 1_000;

    /// <summary>How long a refused proposal waits before it is made again, in ms.</summary>
    public int ProposeAgainMs { get; init; } = 20;

    /// <summary>How often an outcome is handed to the group's new leader.</summary>
    public int ForwardTries { get; init; } = 4;

    /// <summary>How long between these tries, in ms.</summary>
    public int ForwardEveryMs { get; init; } = 300;

    /// <summary>How often a group's due jobs are swept, in ms; a lost wake-up ends after so long.</summary>
    public int SweepMs { get; init; } = 1_000;

    /// <summary>How often a group without any change is swept, in ms.</summary>
    public int QuietSweepMs { get; init; } = 10_000;

    /// <summary>The watermark stays so far behind the due clock, in ms.</summary>
    public int WatermarkLagMs { get; init; } = 5_000;

    /// <summary>The most rows that one scan looks at.</summary>
    public int ScanRowsMax { get; init; } = 1_000;

    /// <summary>A scan without an answer counts as lost after so long, in ms.</summary>
    public int ScanLostMs { get; init; } = 10_000;

    /// <summary>The jobs of one route that stay in memory while the route cannot keep up.</summary>
    public int RouteQueueKeep { get; init; } = 1_024;

    /// <summary>The rows that are read of one group's backlog of a route at once.</summary>
    public int BacklogRows { get; init; } = 128;

    /// <summary>A route that admits nothing for so long has its due jobs filed under it, in ms.</summary>
    public int RefileAfterMs { get; init; } = 1_000;

    /// <summary>The most jobs that are filed in a turn.</summary>
    public int RefileBatch { get; init; } = 256;

    /// <summary>A route that may not send is looked at again after so long, in ms, if nothing says so before.</summary>
    public int BlockedRetryMs { get; init; } = 500;

    /// <summary>A route without a free slot is looked at again after so long, in ms: one step of a rate.</summary>
    public int SlotRetryMs { get; init; } = 10;

    /// <summary>A route is gone when a table that was confirmed for so long does not hold it, in ms.</summary>
    public int RouteGoneMs { get; init; } = 2_500;

    /// <summary>The floor of due rows moves at most so often, and by at least so much, in ms.</summary>
    public int FloorStepMs { get; init; } = 30_000;

    /// <summary>The floors of finished jobs move so often, in ms.</summary>
    public int FinishedFloorEveryMs { get; init; } = 600_000;

    /// <summary>How long delivered, cancelled and expired jobs stay readable, in ms.</summary>
    public long FinishedRetentionMs { get; init; } = DatabaseDefaults.UsualFinishedRetentionMs;

    /// <summary>How long dead and unknown jobs stay readable, in ms.</summary>
    public long DeadRetentionMs { get; init; } = DatabaseDefaults.UsualDeadRetentionMs;

    /// <summary>The longest Retry-After that is obeyed, in ms.</summary>
    public int RetryAfterMaxMs { get; init; } = 86_400_000;
}
