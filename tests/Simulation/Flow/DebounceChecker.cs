using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Flow;

/// <summary>Checks that each debounced request is followed by an attempt with its content or a newer one.</summary>
internal sealed class DebounceChecker(FlowChecker flow)
{
    private static readonly Counter DuringClaim = Counter.Reach("debounced during a claim");
    private static readonly Counter WaitCut = Counter.Reach("debounced at its longest wait");
    private static readonly Counter Overtaken = Counter.Judged("debounce-starved");
    private static readonly Counter LateRepeat = Counter.Reach("report repeated after a debounce");
    private readonly Dictionary<JobKey, DebouncedId> _ids = [];

    public void Committed(FlowStep step)
    {
        _ids.TryAdd(step.Key, new DebouncedId(new SuccessorChecker(flow, step.Key)));
        var id = _ids[step.Key];
        if (step is { Finishes: true, Command: RecordOutcome report })
        {
            // A repeated report gets the first one's answer, and says nothing about the versions since then.
            if (report.Claim == id.FinishingClaim)
            {
                flow.CountIf(report.Version < id.Newest, LateRepeat);
                return;
            }

            id.FinishingClaim = report.Claim;
        }

        id.Successors.Committed(step);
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
            var laneMs = flow.Lanes.LatestMsOf(FlowPlan.LaneOf(key.Id));
            var dueMs = Math.Max(id.LatestMs, laneMs);
            flow.Require(dueMs >= overdueMs, "debounce-lost", $"version {id.Newest} of {key} has had no attempt");
            id.Successors.CheckEnd(overdueMs, laneMs);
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
        id.LimitMs = id.IsWaiting ? id.LimitMs : long.MaxValue;
        id.IsWaiting = true;
        id.IsOwed = true;
        id.Newest = step.Number;
        id.TriggerMs = step.Answer.TriggerTime.Value;
        id.LatestMs = Math.Max(id.LatestMs, id.TriggerMs);
        var askedMs = IsRaisedInLane(request, step) ? id.TriggerMs : request.TriggerTime.Value;
        var limitMs = Math.Min(id.LimitMs, id.SinceMs + request.WaitMaxMs ?? long.MaxValue);
        id.LimitMs = limitMs;
        id.HasHadLimit |= request.WaitMaxMs is not null;
        var isRight = id.HasHadLimit ? id.TriggerMs <= Math.Min(askedMs, limitMs) : id.TriggerMs == askedMs;
        flow.Require(isRight, "debounce-wait", $"{step.Key} waits since {id.SinceMs}, and is due at {id.TriggerMs}");
        flow.CountIf(step.WasClaimed, DuringClaim);
        flow.CountIf(id.TriggerMs < askedMs, WaitCut);
        if (id.Successors.MayBeUnpinned(step.TimeMs))
        {
            id.OvertakenAt = null;
        }
    }

    /// <summary>After the clock has fallen, a lane raises a time that came from a delay. More than 5 s needs a warning.
    /// </summary>
    private static bool IsRaisedInLane(DebounceJob request, FlowStep step)
    {
        var raiseMs = step.Answer.TriggerTime - request.TriggerTime;
        return request is { HasDelay: true, Content.Lane.IsSet: true }
            && raiseMs > 0 && (raiseMs <= 5_000 || step.Answer.Warning == JobWarning.TimeWasRaised);
    }

    /// <summary><see cref="SuccessorChecker"/> judges which version is claimed.</summary>
    private void CheckClaim(DebouncedId id, ClaimJob claim, FlowStep step)
    {
        flow.Require(claim.Version > id.CancelledAt, "debounce-cancel", $"{step.Key} is claimed after its cancel");
        id.EndRound();
    }

    /// <summary>Once a due version has overtaken a claim, no later request may overtake one before an attempt,
    /// or before the pin ends.</summary>
    private void NoteRefusal(DebouncedId id, ClaimJob claim, FlowStep step)
    {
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

    private sealed class DebouncedId(SuccessorChecker successors)
    {
        public SuccessorChecker Successors => successors;

        /// <summary>The version of the last request.</summary>
        public CommandNumber Newest { get; set; }

        public long TriggerMs { get; set; }

        /// <summary>Whether that version still needs an attempt.</summary>
        public bool IsOwed { get; set; }

        public CommandNumber CancelledAt { get; set; }

        /// <summary>The last claim whose report has finished a version.</summary>
        public CommandNumber? FinishingClaim { get; set; }

        /// <summary>Whether a request has come since the last claim or cancel.</summary>
        public bool IsWaiting { get; set; }

        /// <summary>The longest wait counts from this time, or from an earlier one.</summary>
        public long SinceMs { get; set; }

        /// <summary>The earliest end of a longest wait among the requests that are still unsent.</summary>
        public long LimitMs { get; set; }

        /// <summary>Whether the limit of a request may still hold.</summary>
        public bool HasHadLimit { get; set; }

        public long LatestRequestMs { get; set; }

        public long BackoffEndMs { get; set; }

        /// <summary>The job is due at this time, or at an earlier one.</summary>
        public long LatestMs { get; set; }

        public CommandNumber? OvertakenAt { get; set; }

        public void EndRound()
        {
            IsWaiting = false;
            OvertakenAt = null;
        }
    }
}
