using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Flow;

/// <summary>Checks that each debounced request is followed by an attempt with its content or a newer one.</summary>
internal sealed class DebounceChecker(FlowChecker flow)
{
    private static readonly Counter DuringClaim = Counter.Reach("debounced during a claim");
    private static readonly Counter WaitCut = Counter.Reach("debounced at its longest wait");
    private static readonly Counter Overtaken = Counter.Reach("judged: debounce-starved");
    private readonly Dictionary<JobKey, DebouncedId> _ids = [];

    public void Committed(FlowStep step)
    {
        _ids.TryAdd(step.Key, new DebouncedId());
        var id = _ids[step.Key];
        switch (step.Command)
        {
            case DebounceJob request:
                Accept(id, request, step);
                break;
            case ClaimJob claim when step.OpensClaim:
                CheckClaim(id, claim, step);
                break;
            case ClaimJob claim:
                NoteRefusal(id, claim, step);
                return;
            case CancelJob:
                id.CancelledAt = step.Number;
                id.IsOwed = false;
                id.EndRound();
                break;
            default:
                NoteEnd(id, step);
                break;
        }

        id.LatestMs = Math.Max(id.LatestMs, step.Answer.IsOk ? step.LatestMs : 0);
    }

    public void CheckEnd(long overdueMs)
    {
        foreach (var (key, id) in _ids.Where(static pair => pair.Value.IsOwed))
        {
            var dueMs = Math.Max(id.LatestMs, flow.Lanes.LatestMsOf(FlowPlan.LaneOf(key.Id)));
            flow.Require(dueMs >= overdueMs, "debounce-lost", $"version {id.Newest} of {key} has had no attempt");
        }
    }

    private static void NoteEnd(DebouncedId id, FlowStep step)
    {
        if ((step.CountsAttempt || step.Finishes) && step.Answer.Version == id.Newest)
        {
            id.IsOwed = false;
        }

        if (step is { EndsClaim: true, Command: RecordOutcome outcome })
        {
            id.BackoffEndMs = Math.Max(id.BackoffEndMs, outcome.Due.Value);
        }
        else if (step.Finishes)
        {
            id.EndRound();
        }
    }

    private void Accept(DebouncedId id, DebounceJob request, FlowStep step)
    {
        // The clocks may step back, and the job may still count from a request of an earlier round.
        id.SinceMs = id.IsWaiting ? id.SinceMs : Math.Max(id.LatestRequestMs, step.TimeMs);
        id.LatestRequestMs = Math.Max(id.LatestRequestMs, step.TimeMs);
        id.IsWaiting = true;
        id.IsOwed = true;
        id.Newest = step.Number;
        id.TriggerMs = step.Answer.TriggerTime.Value;
        id.LatestMs = Math.Max(id.LatestMs, id.TriggerMs);
        var askedMs = request.TriggerTime.Value;
        var isRight = request.WaitMaxMs is { } waitMs
            ? id.TriggerMs <= Math.Min(askedMs, id.SinceMs + waitMs)
            : id.TriggerMs == askedMs;
        flow.Require(isRight, "debounce-wait", $"{step.Key} waits since {id.SinceMs}, and is due at {id.TriggerMs}");
        CountIf(step.WasClaimed, DuringClaim);
        CountIf(id.TriggerMs < askedMs, WaitCut);
    }

    /// <summary>An older content may be sent only in place of a lost claim, or after an overtaken one.</summary>
    private void CheckClaim(DebouncedId id, ClaimJob claim, FlowStep step)
    {
        var isFresh = claim.Version == id.Newest || step.WasClaimed || id.HasRefusal;
        flow.Require(isFresh, "debounce-stale", $"{step.Key} is claimed at {claim.Version}, not at {id.Newest}");
        flow.Require(claim.Version > id.CancelledAt, "debounce-cancel", $"{step.Key} is claimed after its cancel");
        id.HasRefusal &= claim.Version == id.Newest;
        id.EndRound();
    }

    /// <summary>Once a due version has overtaken a claim, no later request may overtake one before an attempt.
    /// </summary>
    private void NoteRefusal(DebouncedId id, ClaimJob claim, FlowStep step)
    {
        id.HasRefusal = true;
        id.IsWaiting = false;
        var isOvertaken = step.Answer.Code == ErrorCode.VersionMismatch && claim.Version < id.Newest && id.IsOwed
            && !step.WasClaimed && Math.Max(id.TriggerMs, id.BackoffEndMs) <= step.TimeMs;
        if (!isOvertaken || FlowPlan.LaneOf(step.Key.Id) is not null)
        {
            return;
        }

        id.OvertakenAt ??= step.Number;
        flow.Require(claim.Version < id.OvertakenAt, "debounce-starved", $"{step.Key} is overtaken again");
        flow.Count(Overtaken);
    }

    private void CountIf(bool holds, Counter counter)
    {
        if (holds)
        {
            flow.Count(counter);
        }
    }

    private sealed class DebouncedId
    {
        /// <summary>The version of the last request.</summary>
        public CommandNumber Newest { get; set; }

        public long TriggerMs { get; set; }

        /// <summary>Whether that version still needs an attempt.</summary>
        public bool IsOwed { get; set; }

        public CommandNumber CancelledAt { get; set; }

        /// <summary>Whether a request has come since the last claim or cancel.</summary>
        public bool IsWaiting { get; set; }

        /// <summary>The longest wait counts from this time, or from an earlier one.</summary>
        public long SinceMs { get; set; }

        public long LatestRequestMs { get; set; }

        public long BackoffEndMs { get; set; }

        /// <summary>The job is due at this time, or at an earlier one.</summary>
        public long LatestMs { get; set; }

        /// <summary>Whether a refused claim may have pinned a version that is still unsent.</summary>
        public bool HasRefusal { get; set; }

        public CommandNumber? OvertakenAt { get; set; }

        public void EndRound()
        {
            IsWaiting = false;
            OvertakenAt = null;
        }
    }
}
