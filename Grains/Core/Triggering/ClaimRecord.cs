using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.Triggering;

/// <summary>Where a claim is on this node.</summary>
internal enum ClaimStage : byte
{
    /// <summary>Made by an earlier leader; nothing of it is sent from here.</summary>
    Inherited = 1,

    /// <summary>Proposed and not applied: it has no number yet.</summary>
    Proposed = 2,

    /// <summary>Committed and not sent.</summary>
    Ready = 3,

    /// <summary>The sender was told to write it.</summary>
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

    /// <summary>The node's connections, and the shares of its route and database in them.</summary>
    Node,

    /// <summary>Also the route's limits for the whole cluster.</summary>
    NodeAndGate,
}

/// <summary>The state to which a job returns if its proposed claim fails.</summary>
/// <param name="Job">The job.</param>
/// <param name="InBacklog">Whether its row is in its route's backlog.</param>
/// <param name="IsConfirmed">Whether it is certain that the job still waits.</param>
internal readonly record struct UnclaimedJob(DueJob Job, bool InBacklog, bool IsConfirmed);

/// <summary>One claim that this node answers for, from its proposal until its outcome is applied.</summary>
internal sealed class ClaimRecord
{
    public required LedGroup Group { get; set; }

    public required JobKey Key { get; init; }

    public required CommandNumber Version { get; init; }

    public required int Attempt { get; init; }

    public required DeliveryMode Mode { get; init; }

    public required UnixMs Due { get; init; }

    /// <summary>The route at the revision of the claim; null for inherited claims.</summary>
    public Route? Route { get; init; }

    /// <summary>The queue that the claim counts in; null for inherited claims, which take no slot.</summary>
    public RouteQueue? Queue { get; init; }

    /// <summary>What its recipient allowed when it was made; null for inherited claims.</summary>
    public SendWindow? Window { get; init; }

    /// <summary>The hold of its route that it probes: whether the recipient accepts jobs again. 0 for none.</summary>
    public int Probe { get; init; }

    /// <summary>It holds its slot for long.</summary>
    public bool IsLong { get; set; }

    public ClaimStage Stage { get; set; }

    public bool IsSending => Stage is ClaimStage.Sending or ClaimStage.Overdue;

    public CommandNumber Number { get; set; }

    /// <summary>The inherited claim that it takes the place of.</summary>
    public CommandNumber Supersedes { get; init; }

    public long ProposalId { get; set; }

    public bool IsStopped { get; set; }

    /// <summary>Null if the job was cancelled or replaced after the claim was proposed.</summary>
    public UnclaimedJob? Unclaimed { get; set; }

    /// <summary>Of an inherited claim: what the applied state says of it.</summary>
    public ClaimView Inherited { get; init; }

    public UnixMs TriggerTime { get; set; }

    /// <summary>The random part of the version's idempotency key.</summary>
    public ulong Salt { get; set; }

    public ReadOnlyMemory<byte> Meta { get; set; }

    public TraceContext Trace { get; set; }

    public int FailedCount { get; set; }

    /// <summary>When the job's attempt before ended.</summary>
    public UnixMs TriedAt { get; set; }

    /// <summary>By when it must be sent, counted from its proposal.</summary>
    public MonoMs SendDeadline { get; init; }

    /// <summary>When the engine looks at it again; timers of another time are void.</summary>
    public MonoMs TimerAt { get; set; }

    public UnixMs SentAt { get; set; }

    public bool IsWritten => SentAt != default;

    /// <summary>The response is still arriving: the slots stay taken.</summary>
    public bool IsResponseOpen { get; set; }

    public ClaimSlots Slots { get; set; }

    public bool HoldsSlot => Slots != ClaimSlots.None;

    /// <summary>The outcome that is to be applied; null while it is open.</summary>
    public JobCommand? Outcome { get; set; }

    /// <summary>The claim of the same job that was the newest before; it may be over.</summary>
    public ClaimRecord? Older { get; set; }

    /// <summary>Its place in the group's list.</summary>
    public int ListIndex { get; set; }

    public SendRequest ToRequest() =>
        new(Group.Id, Number, Key, Version, Attempt, Mode, Route!, TriggerTime, Due, Meta, Trace, Salt);

    public JobCommand OutcomeOf(OutcomeKind kind) => new()
    {
        Kind = JobCommandKind.Outcome,
        Time = Group.Clock.Now,
        Key = Key,
        Version = Version,
        Claim = Number,
        Outcome = kind,
        At = IsWritten ? SentAt : Group.Clock.Now,
    };
}
