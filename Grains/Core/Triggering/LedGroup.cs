using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>What a node keeps of one group while it leads it. Another term is another object.</summary>
internal sealed class LedGroup(GroupId id, Term term, ClockView clock, UnixMs dueFloor)
{
    public GroupId Id { get; } = id;

    public Term Term { get; } = term;

    public ClockView Clock { get; set; } = clock;

    /// <summary>Leadership is over: what is left of it only waits for outcomes.</summary>
    public bool IsOver { get; set; }

    /// <summary>Until when no new claims are made, since a proposal was refused; null if they are.</summary>
    public MonoMs? HeldUntil { get; set; }

    /// <summary>The first of its waiting jobs in memory.</summary>
    public int FirstPending { get; set; } = PendingJobs.None;

    /// <summary>Everything due before it is in memory, or was when it was read.</summary>
    public ScanCursor Window { get; } = new(new DuePosition(dueFloor, default));

    /// <summary>Where sweeps begin: no job that waits outside of the backlogs is due before.</summary>
    public UnixMs Watermark { get; set; } = dueFloor;

    /// <summary>The unsettled claims, unordered.</summary>
    public List<ClaimRecord> Claims { get; } = [];

    /// <summary>The same by number: those that are committed.</summary>
    public Dictionary<CommandNumber, ClaimRecord> ClaimsByNumber { get; } = [];

    /// <summary>The newest claim of each job.</summary>
    public Dictionary<JobKey, ClaimRecord> ClaimsByKey { get; } = [];

    /// <summary>
    /// Versions that stopped waiting since the oldest scan under way was asked for: its answer may be older.
    /// </summary>
    public Dictionary<JobKey, CommandNumber> GoneSinceScan { get; } = [];

    public int ScansUnderWay { get; set; }

    /// <summary>Commands that wait for the end of the turn.</summary>
    public List<(JobCommand Command, ClaimRecord? Claim)> Outbox { get; } = [];

    /// <summary>When the group's own work is next looked at.</summary>
    public MonoMs TimerAt { get; set; }

    /// <summary>The sweep under way.</summary>
    public SweepState Sweep { get; } = new();

    public MonoMs NextFloorAt { get; set; }

    public MonoMs NextFinishedFloorAt { get; set; }

    /// <summary>The floor as applied at the start, or proposed since.</summary>
    public UnixMs FloorProposed { get; set; } = dueFloor;

    /// <summary>Whether jobs left the due index since the floor was moved: else there is nothing to gain.</summary>
    public bool HasDoneSinceFloor { get; set; } = true;

    public ClaimRecord? FindClaim(CommandNumber number) =>
        ClaimsByNumber.TryGetValue(number, out var claim) ? claim : null;

    /// <summary>A job can have several claims: a new version may be claimed before the refusal of the old version's
    /// claim is applied.</summary>
    public bool TryFindProposed(JobKey key, CommandNumber version, out ClaimRecord claim)
    {
        ClaimsByKey.TryGetValue(key, out claim!);
        while (claim is not null && (claim.Stage == ClaimStage.Settled || claim.Version != version))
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

    /// <summary>Removes a settled claim.</summary>
    public void Remove(ClaimRecord claim)
    {
        var last = Claims[^1];
        (Claims[claim.ListIndex], last.ListIndex) = (last, claim.ListIndex);
        Claims.RemoveAt(Claims.Count - 1);
        ClaimsByNumber.Remove(claim.Number);
        ClaimsByKey.Remove(claim.Key, out var newest);
        while (newest is { Stage: ClaimStage.Settled })
        {
            newest = newest.Older;
        }

        if (newest is not null)
        {
            ClaimsByKey.Add(claim.Key, newest);
        }
    }

    /// <summary>Moves the window's cursor back to a job that did not fit into memory.</summary>
    public void ReadAgain(UnixMs due, JobKey key)
    {
        Sweep.HasForgotten = true;
        Window.Lower(due, key);
    }

    public void EndScan()
    {
        if (--ScansUnderWay == 0)
        {
            GoneSinceScan.Clear();
        }
    }
}
