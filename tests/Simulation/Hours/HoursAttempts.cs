using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Hours;

/// <summary>Follows the jobs of <see cref="HoursPlan"/> by their committed commands and answers. It checks when they
/// are claimed, and that waiting costs them nothing.</summary>
internal sealed class HoursAttempts(HoursChecker checker)
{
    private const long StepMsMin = 5_000;
    private static readonly Counter Judged = Counter.Judged("hours-attempt");
    private static readonly Counter Spared = Counter.Reach("jobs retried because their route was closed");
    private static readonly Counter Superseded = Counter.Reach("superseded claims of routes with hours");
    private readonly Dictionary<JobKey, Job> _jobs = [];
    private readonly HashSet<(GroupId Group, CommandNumber Claim)> _begun = [];

    public void Began(GroupId group, CommandNumber claim) => _begun.Add((group, claim));

    public void Answered(JobKey key, in JobAnswer answer) => checker.Require(
        !answer.IsOk || _jobs.ContainsKey(key), "acknowledged-unapplied", $"no replica has created {key}");

    /// <summary>A command about a job was applied for the first time anywhere.</summary>
    public void Committed(GroupId group, CommandNumber number, KeyedCommand command, in JobAnswer answer)
    {
        if (!answer.IsOk)
        {
            return;
        }

        switch (command)
        {
            case CreateJob create when answer.Version == number:
                _jobs[create.Key] = new Job { DueMs = Math.Max(create.TriggerTime.Value, create.Time.Value) };
                break;
            case ClaimJob claim:
                Claimed(_jobs[claim.Key], claim, number);
                break;
            case ExtendClaim extend:
                Extended(group, _jobs[extend.Key], extend);
                break;
            case RecordOutcome outcome:
                Settled(group, _jobs[outcome.Key], outcome, answer.State);
                break;
            default:
                checker.Require(command is not EndJob, "hours-attempt", $"{command.Key} ends by {command.Kind}");
                break;
        }
    }

    public void CheckEnd(long overdueMs)
    {
        foreach (var (key, job) in _jobs)
        {
            checker.Require(job.IsFinished || job.DueMs > overdueMs, "hours-stuck", $"{key} waits since {job.DueMs}");
        }
    }

    private void Claimed(Job job, ClaimJob claim, CommandNumber number)
    {
        if (job.Claim is { } lost)
        {
            checker.Count!(Superseded);
            job.AttemptCount++;
            job.TriedSinceMs ??= lost.Time.Value;
        }

        job.Claim = claim;
        job.ClaimNumber = number;
        var isOpen = checker.Edits.Of(claim.TimeoutMs).IsOpen(claim.Time.Value);
        checker.Require(isOpen, "hours-closed", $"{claim.Key} is claimed at {claim.Time}");
        checker.Require(claim.Attempt == job.AttemptCount + 1, "hours-attempt", $"{claim.Key} skips an attempt");
    }

    /// <summary>A worker that sends receipts begins its job when the first one is committed.</summary>
    private void Extended(GroupId group, Job job, ExtendClaim extend)
    {
        if (job.Claim is { AwaitsReceipt: true } claim && job.ClaimNumber == extend.Claim
            && _begun.Add((group, extend.Claim)))
        {
            var isOpen = checker.Edits.Since(claim.TimeoutMs).Any(hours => hours.IsOpen(extend.Time.Value));
            checker.Require(isOpen, "hours-closed", $"the receipt for {claim.Key} is accepted at {extend.Time}");
        }
    }

    private void Settled(GroupId group, Job job, RecordOutcome outcome, JobState state)
    {
        job.IsFinished = state is not (JobState.Scheduled or JobState.Claimed or JobState.Retrying);
        if (job.Claim is not { } claim || job.ClaimNumber != outcome.Claim)
        {
            return;
        }

        job.Claim = null;
        job.DueMs = Math.Max(job.DueMs, outcome.Due.Value);
        if (outcome.Outcome == OutcomeKind.Release)
        {
            return;
        }

        if (!outcome.WroteNothing)
        {
            // Without a receipt, a leader cannot know whether a job has reached its worker.
            var isLapse = outcome.Error is AttemptError.LeaderLost or AttemptError.LeaseExpired;
            var isUnknown = isLapse && !claim.AwaitsReceipt;
            var hasBegun = _begun.Contains((group, outcome.Claim));
            checker.Count!(!hasBegun && isUnknown ? Excuses.UnknownAttempt : Judged);
            checker.Require(hasBegun || isUnknown, "hours-attempt", $"{claim.Key} counts an attempt that never began");
            job.AttemptCount++;
        }

        job.TriedSinceMs = outcome.Error == AttemptError.Postponed ? null : job.TriedSinceMs ?? claim.Time.Value;
        if (job.TriedSinceMs - outcome.Time.Value > StepMsMin)
        {
            // The clocks have stepped back, so the time for retries begins again.
            job.TriedSinceMs = outcome.Time.Value;
        }

        if (outcome.Outcome is OutcomeKind.Retry or OutcomeKind.Postpone && job.TriedSinceMs is { } sinceMs)
        {
            CheckRetryTime(claim, sinceMs, outcome.Time.Value, isGivenUp: state == JobState.Dead);
        }
    }

    /// <summary>A failed job is given up exactly if its route has been open for the time for retries.</summary>
    private void CheckRetryTime(ClaimJob claim, long sinceMs, long timeMs, bool isGivenUp)
    {
        var isRight = checker.Edits.Since(claim.TimeoutMs)
            .Any(hours => hours.OpenMsBetween(sinceMs, timeMs) >= HoursPlan.RetryForMs == isGivenUp);
        var what = isGivenUp ? "given up" : "retried";
        checker.Require(isRight, "hours-retry", $"{claim.Key} is tried since {sinceMs}, and {what} at {timeMs}");
        if (!isGivenUp && timeMs - sinceMs >= HoursPlan.RetryForMs)
        {
            checker.Count!(Spared);
        }
    }

    private sealed class Job
    {
        public long DueMs { get; set; }

        /// <summary>The open claim, if any.</summary>
        public ClaimJob? Claim { get; set; }

        public CommandNumber ClaimNumber { get; set; }

        public int AttemptCount { get; set; }

        public long? TriedSinceMs { get; set; }

        public bool IsFinished { get; set; }
    }
}
