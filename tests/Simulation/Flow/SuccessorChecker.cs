using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Flow;

/// <summary>Checks what becomes of the earlier version of one debounced id: it goes on until its successor is due, and
/// each response says whether it does.</summary>
internal sealed class SuccessorChecker(FlowChecker flow, JobKey key)
{
    /// <summary>The first pin lasts this long, and each further one at most twice as long as the one before.</summary>
    private const long PinMs = 1_000;

    private const int DoublingsMax = 12;

    private static readonly Counter WorkKept = Counter.Judged("debounce-kept");
    private static readonly Counter PinOver = Counter.Judged("debounce-pin");

    /// <summary>The times of the refused claims. Each may have pinned a version.</summary>
    private readonly List<long> _refusalsMs = [];

    private Request _newest;

    /// <summary>Whether an earlier version than the newest may still be sent.</summary>
    private bool _isBehind;

    /// <summary>Whether that version has had an attempt.</summary>
    private bool _hasBegun;

    /// <summary>When that version is due, if it must go on; otherwise null.</summary>
    private long? _keptDueMs;

    private long _claimDueMs;
    private bool _isStopped;

    /// <summary>Returns whether a pin may have ended by a time.</summary>
    public bool MayBeUnpinned(long timeMs) => _refusalsMs.Exists(refusalMs => Math.Abs(timeMs - refusalMs) >= PinMs);

    public void Committed(FlowStep step)
    {
        switch (step.Command)
        {
            case DebounceJob request:
                Accept(request, step);
                break;
            case ClaimJob claim when step.OpensClaim:
                CheckClaim(claim, step);
                break;
            case ClaimJob claim:
                _refusalsMs.Add(step.TimeMs);
                _keptDueMs = _newest.TriggerMs <= Math.Max(step.TimeMs, claim.Due.Value) ? null : _keptDueMs;
                break;
            case RecordOutcome outcome when step is { EndsClaim: true, Finishes: false }:
                CheckReturn(outcome, step);
                break;
            case CancelJob when step.WasClaimed:
                _isStopped = true;
                break;
            case GiveUpJob:
            case var _ when step.Finishes && (step.EndsClaim || !step.WasClaimed):
                EndEarlierVersion();
                break;
            default:
                // No other command decides which version is sent.
                break;
        }
    }

    /// <summary>Checks, long after the faults, that no work waits for a successor that is not due.</summary>
    public void CheckEnd(long overdueMs, long laneMs) => flow.Require(
        _keptDueMs is not { } dueMs || Math.Max(dueMs, laneMs) >= overdueMs,
        "debounce-kept",
        $"the unfinished work of {key} has not gone on before version {_newest.Version}");

    private void Accept(DebounceJob request, FlowStep step)
    {
        var triggerMs = step.Answer.TriggerTime.Value;
        var isSuccessor = step.Answer.IsSuccessor;
        if (!step.WasClaimed)
        {
            var mustKeep = _hasBegun && _keptDueMs is { } dueMs && triggerMs > Math.Max(step.TimeMs, dueMs);
            var mayKeep = (_isBehind && _hasBegun) || MayBePinned(step.TimeMs);
            flow.Require(isSuccessor || !mustKeep, "debounce-kept", $"the unfinished work of {key} is gone");
            flow.Require(!isSuccessor || mayKeep, "debounce-pin", $"{key} stays pinned although no claim comes");
            flow.CountIf(!mayKeep && _refusalsMs.Count > 0, PinOver);
        }

        _newest = new Request(step.Number, triggerMs, MayExpire: request.Content.ExpireAfterMs > 0);
        _isBehind = isSuccessor;
        if (!isSuccessor)
        {
            EndEarlierVersion();
        }
    }

    /// <summary>An older content is sent only if the newest request was told so, and only until that is due.</summary>
    private void CheckClaim(ClaimJob claim, FlowStep step)
    {
        var isOld = claim.Version != _newest.Version;
        if (isOld)
        {
            var isInTime = step.WasClaimed || _newest.MayExpire || _newest.TriggerMs > step.TimeMs
                || MayBePinned(step.TimeMs);
            flow.Require(_isBehind, "debounce-stale", $"{key} is claimed at {claim.Version}, which was replaced");
            flow.Require(isInTime, "debounce-stale", $"{key} is claimed at {claim.Version}, but its successor is due");
        }

        if (!isOld && !step.WasClaimed)
        {
            EndEarlierVersion();
        }

        _hasBegun |= step.WasClaimed || claim.Attempt > 1;
        _keptDueMs = null;
        _claimDueMs = claim.Due.Value;
    }

    /// <summary>A claim has ended, and its version is not finished.</summary>
    private void CheckReturn(RecordOutcome outcome, FlowStep step)
    {
        _hasBegun |= step.CountsAttempt;
        var dueMs = Math.Max(_claimDueMs, outcome.Due.Value);
        var isReplaced = _hasBegun && step.Answer.State == JobState.Scheduled;
        var mustGoOn = outcome.Version != _newest.Version && !_isStopped
            && _newest.TriggerMs > Math.Max(step.TimeMs, dueMs);
        flow.Require(!mustGoOn || !isReplaced, "debounce-kept", $"{key} is replaced before its successor is due");
        flow.CountIf(mustGoOn, WorkKept);
        _keptDueMs = mustGoOn ? dueMs : null;
        if (isReplaced)
        {
            EndEarlierVersion();
        }
    }

    private bool MayBePinned(long timeMs) => _refusalsMs
        .Where((refusalMs, index) => Math.Abs(timeMs - refusalMs) < PinMs << Math.Min(index, DoublingsMax))
        .Any();

    private void EndEarlierVersion()
    {
        _isBehind = false;
        _hasBegun = false;
        _isStopped = false;
        _keptDueMs = null;
    }

    private readonly record struct Request(CommandNumber Version, long TriggerMs, bool MayExpire);
}
