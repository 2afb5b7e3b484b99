using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Triggering;

/// <summary>A node's state for one group that it leads. Each term has a new instance.</summary>
internal sealed class LedGroup(GroupId id, Term term, ClockView clock, UnixMs dueFloor)
{
    /// <summary>Refusals that are further apart than this belong to different series, in ms.</summary>
    private const int RefusalGapMsMax = 5_000;

    private MonoMs? _refusedAt;

    public GroupId Id { get; } = id;

    public Term Term { get; } = term;

    public ClockView Clock { get; set; } = clock;

    /// <inheritdoc cref="LeadingState.IsHandedOver"/>
    public bool IsHandedOver { get; set; }

    /// <inheritdoc cref="LeadingState.Predecessor"/>
    public (NodeId Node, CommandNumber FirstClaim)? Predecessor { get; set; }

    /// <summary>Whether the leadership has ended. The remaining claims only wait for their outcomes.</summary>
    public bool IsOver { get; set; }

    /// <summary>After the end: the last committed entry that was searched for claims to release.</summary>
    public LogIndex ReleasedThrough { get; set; }

    /// <summary>After a refused proposal, no claims are made until this time; null if claims are allowed.</summary>
    public MonoMs? RetryAt { get; set; }

    /// <summary>When the latest series of refused proposals began.</summary>
    public MonoMs RefusedSince { get; private set; }

    /// <summary>When the leadership began.</summary>
    public MonoMs LedSince { get; init; }

    /// <summary>The head of the linked list of the group's waiting jobs in memory.</summary>
    public int FirstPending { get; set; } = PendingJobs.None;

    /// <summary>Every job before this cursor is in memory, or was in memory when it was read.</summary>
    public ScanCursor Window { get; } = new(new DuePosition(dueFloor, default));

    /// <summary>The time at which sweeps begin. No waiting job outside the backlogs is due before it.</summary>
    public UnixMs Watermark { get; set; } = dueFloor;

    /// <summary>The unsettled claims, unordered.</summary>
    public List<ClaimRecord> Claims { get; } = [];

    /// <summary>The committed claims among <see cref="Claims"/>.</summary>
    public Dictionary<CommandNumber, ClaimRecord> ClaimsByNumber { get; } = [];

    /// <summary>The newest claim of each job.</summary>
    public Dictionary<JobKey, ClaimRecord> ClaimsByKey { get; } = [];

    public OpenScans Scans { get; } = new();

    /// <summary>Commands that wait for the end of the turn.</summary>
    public List<(JobCommand Command, ClaimRecord? Claim, int RowBytes)> Posted { get; } = [];

    /// <summary>When the group's timer expires. Queued timers with a different time are stale.</summary>
    public MonoMs TimerAt { get; set; }

    public SweepState Sweep { get; } = new();

    public MonoMs NextFloorAt { get; set; }

    public MonoMs NextFinishedFloorAt { get; set; }

    /// <summary>When an earlier leader last moved the floors of finished jobs; 0 once this leader has. Without it,
    /// frequent changes of the leader would stop the retention.</summary>
    public UnixMs InheritedMoveAt { get; set; }

    /// <inheritdoc cref="LeadingState.MayRaiseDeadFloor"/>
    public Predicate<UnixMs> MayRaiseDeadFloor { get; set; } = static _ => true;

    /// <summary>The due floor that was last proposed; initially the applied one.</summary>
    public UnixMs FloorProposed { get; set; } = dueFloor;

    /// <summary>Whether jobs have left the due index since the floor last moved. If not, it need not move.</summary>
    public bool HasDoneSinceFloor { get; set; } = true;

    public ClaimRecord? FindClaim(CommandNumber number) =>
        ClaimsByNumber.TryGetValue(number, out var claim) ? claim : null;

    /// <summary>A job can have several claims: a new version may be claimed before the refusal of the old version's
    /// claim is applied.</summary>
    public bool TryFindProposed(JobKey key, CommandNumber version, out ClaimRecord claim)
    {
        ClaimsByKey.TryGetValue(key, out claim!);
        while (claim is not null && claim.Version != version)
        {
            claim = claim.Older!;
        }

        return claim is { Stage: ClaimStage.Proposed };
    }

    public void Add(ClaimRecord claim)
    {
        claim.ListIndex = Claims.Count;
        Claims.Add(claim);
        claim.Older = ClaimsByKey.GetValueOrDefault(claim.Key);
        ClaimsByKey[claim.Key] = claim;
        if (claim.Stage != ClaimStage.Proposed)
        {
            ClaimsByNumber.Add(claim.Number, claim);
        }
    }

    public void Remove(ClaimRecord claim)
    {
        var last = Claims[^1];
        Claims[claim.ListIndex] = last;
        last.ListIndex = claim.ListIndex;
        Claims.RemoveAt(Claims.Count - 1);
        ClaimsByNumber.Remove(claim.Number);
        ClaimsByKey.Remove(claim.Key, out var newest);
        if (Without(claim, newest!) is { } remaining)
        {
            ClaimsByKey.Add(claim.Key, remaining);
        }
    }

    /// <summary>Moves the window's cursor back to a job that did not fit into memory.</summary>
    public void ReadAgain(UnixMs due, JobKey key)
    {
        Sweep.HasForgotten = true;
        Window.Lower(due, key);
    }

    public void NoteRefusal(MonoMs now)
    {
        if (_refusedAt is not { } last || now - last > RefusalGapMsMax)
        {
            RefusedSince = now;
        }

        _refusedAt = now;
    }

    /// <summary>Unlinks a claim from the claims of its job, and returns the newest one that remains.</summary>
    private static ClaimRecord? Without(ClaimRecord claim, ClaimRecord newest)
    {
        if (newest == claim)
        {
            return claim.Older;
        }

        newest.Older = Without(claim, newest.Older!);
        return newest;
    }
}
