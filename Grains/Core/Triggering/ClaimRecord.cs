using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Triggering;

internal enum ClaimStage : byte
{
    /// <summary>Made by an earlier leader. This node never sends it.</summary>
    Inherited = 1,

    /// <summary>Proposed and not yet applied, so it has no number.</summary>
    Proposed = 2,

    /// <summary>Committed and not sent.</summary>
    Ready = 3,

    /// <summary>The sender has permission to write the request.</summary>
    Sending = 4,

    /// <summary>The sender's report is late, and gets a last grace period.</summary>
    Overdue = 5,

    /// <summary>Its outcome is known and waits to be proposed.</summary>
    Ended = 6,

    /// <summary>Its outcome is proposed and not applied.</summary>
    Resolving = 7,

    /// <summary>Its outcome was applied, or it was refused or superseded.</summary>
    Settled = 8,
}

/// <summary>The limits that a claim counts against.</summary>
internal enum ClaimSlots : byte
{
    None,

    /// <summary>The node's connections, including the shares of the claim's route and database.</summary>
    Node,

    /// <summary>Also the route's cluster-wide limits.</summary>
    NodeAndGate,
}

/// <summary>The state to which a job returns if its proposed claim fails. <paramref name="IsConfirmed"/> is true if it
/// is certain that the job still waits.</summary>
internal readonly record struct UnclaimedJob(DueJob Job, bool InBacklog, bool IsConfirmed);

/// <summary>Tracks a claim on this node until the claim is settled and its attempt has ended.</summary>
internal sealed class ClaimRecord
{
    public required LedGroup Group { get; set; }

    public required JobKey Key { get; init; }

    public required CommandNumber Version { get; init; }

    public required int Attempt { get; init; }

    public required DeliveryMode Mode { get; init; }

    public required UnixMs Due { get; init; }

    /// <inheritdoc cref="RecordOutcome.OpenedAt"/>
    public UnixMs OpenedAt { get; init; }

    /// <summary>The size of the job's meta.</summary>
    public int Bytes { get; init; }

    /// <summary>The route at the revision of the claim; null for inherited claims.</summary>
    public Route? Route { get; init; }

    /// <summary>The queue that the claim counts against; null for inherited claims, which take no slot.</summary>
    public RouteQueue? Queue { get; init; }

    /// <summary>The route's send window at the time of the claim; null for inherited claims.</summary>
    public SendWindow? Window { get; init; }

    /// <summary>When a claim for a worker is checked next, once it is committed.</summary>
    public MonoMs HandOverAt { get; set; }

    /// <summary>The first lease, in ms; 0 for a webhook.</summary>
    public int LeaseMs => Route is { IsPull: true } ? Math.Min(Route.LeaseMs, Route.TimeoutMs) : 0;

    /// <inheritdoc cref="ClaimJob.AwaitsReceipt"/>
    public bool AwaitsReceipt { get; set; }

    /// <summary>When the job expires; 0 for never.</summary>
    public UnixMs ExpiresAt { get; init; }

    /// <summary>The number of the hold that this claim probes; 0 if it is not a probe. See also
    /// <see cref="SendWindow.OvertakingProbe"/>.</summary>
    public int Probe { get; init; }

    /// <summary>Whether the job was admitted as the newest untried one; see <see cref="Overtaking"/>.</summary>
    public bool IsOvertaking { get; init; }

    /// <summary>Known once the claim is committed.</summary>
    public bool IsInLane { get; set; }

    /// <inheritdoc cref="PendingJob.IsOfFailingLane"/>
    public bool IsOfFailingLane { get; init; }

    /// <summary>Whether it went beyond its route's window; see <see cref="Scouts"/>.</summary>
    public bool IsScout { get; init; }

    /// <summary>Whether its request hangs, and has left its route's window; see <see cref="LaneRequests"/>.</summary>
    public bool IsPassed { get; set; }

    /// <summary>Its entry among the requests that can be passed; otherwise null.</summary>
    public LinkedListNode<ClaimRecord>? LaneRequest { get; set; }

    /// <summary>Whether it has held its slot for <see cref="TriggerOptions.QuickMs"/> or longer.</summary>
    public bool IsLong { get; set; }

    /// <summary>Whether the recipient's response has arrived completely.</summary>
    public bool HasResponse { get; set; }

    public ClaimStage Stage { get; set; }

    public bool IsSending => Stage is ClaimStage.Sending or ClaimStage.Overdue;

    public CommandNumber Number { get; set; }

    /// <summary>The inherited claim that this claim replaces.</summary>
    public CommandNumber Supersedes { get; init; }

    public long ProposalId { get; set; }

    public bool IsStopped { get; set; }

    /// <summary>Null if the job was cancelled or replaced after the claim was proposed.</summary>
    public UnclaimedJob? Unclaimed { get; set; }

    /// <summary>The claim as stored in the applied state; set only for inherited claims.</summary>
    public ClaimView Inherited { get; init; }

    /// <summary>Until when an inherited claim may wait for its report after a handover.</summary>
    public MonoMs GraceEnd { get; set; }

    /// <summary>Whether the last check of an inherited claim found that its node may be silent.</summary>
    public bool IsHolderSilent { get; set; }

    /// <summary>Whether the claim is inherited, and its job waits for the claim that will supersede it.</summary>
    public bool AwaitsRepeat { get; set; }

    public UnixMs TriggerTime { get; set; }

    /// <summary>The random part of the version's idempotency key.</summary>
    public ulong Salt { get; set; }

    public JobContent Content { get; set; } = JobContent.None;

    public int FailedCount { get; set; }

    /// <inheritdoc cref="JobRow.LapseCount"/>
    public int LapseCount { get; set; }

    /// <summary>When the job's previous attempt ended.</summary>
    public UnixMs TriedAt { get; set; }

    /// <summary>When the time for retries began.</summary>
    public UnixMs TriedSince { get; set; }

    /// <summary>The request must be written before this time, which is counted from the proposal.</summary>
    public MonoMs SendDeadline { get; init; }

    /// <summary>When the claim's timer expires. Queued timers with a different time are stale.</summary>
    public MonoMs TimerAt { get; set; }

    public UnixMs SentAt { get; set; }

    public MonoMs WrittenAt { get; set; }

    public bool IsWritten => SentAt != default;

    /// <summary>Whether the response is still arriving. The claim keeps its slots until it ends.</summary>
    public bool IsResponseOpen { get; set; }

    public ClaimSlots Slots { get; set; }

    /// <summary>The pool of the claim's slot.</summary>
    public ClaimPool Pool { get; set; }

    public bool HoldsSlot => Slots != ClaimSlots.None;

    /// <summary>The outcome to apply; null until it is known.</summary>
    public RecordOutcome? Outcome { get; set; }

    /// <summary>Whether its outcome counts even after another leader has recorded the attempt as unknown.</summary>
    public bool CanCorrectUnknown =>
        Mode == DeliveryMode.AtMostOnce && Outcome is { Outcome: OutcomeKind.Complete or OutcomeKind.Dead };

    /// <summary>The previous claim of the same job in its group.</summary>
    public ClaimRecord? Older { get; set; }

    /// <summary>The index in <see cref="LedGroup.Claims"/>.</summary>
    public int ListIndex { get; set; }

    /// <summary>Valid once the claim is committed, unless it is inherited.</summary>
    public AttemptTerms Terms => new(Route!.Key, FailedCount, TriedSince, TriedSince + Route.RetryForMs, ExpiresAt);

    public SendRequest ToRequest() =>
        new(Group.Id, Number, Key, Version, Attempt, Mode, Route!, TriggerTime, Due, Content, Salt)
        {
            OpenedAt = OpenedAt,
        };

    public RecordOutcome OutcomeOf(OutcomeKind kind) => new()
    {
        Time = Group.Clock.Now,
        Key = Key,
        Version = Version,
        Claim = Number,
        Outcome = kind,
        At = IsWritten ? SentAt : Group.Clock.Now,
    };
}
