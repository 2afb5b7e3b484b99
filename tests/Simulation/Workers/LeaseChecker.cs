using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Workers;

/// <summary>Compares what workers are told with what the logs record about the jobs of pull routes.</summary>
/// <remarks>docs/develop/invariants.md lists its rules, whose names begin with <c>lease-</c>.</remarks>
public sealed class LeaseChecker(JobCheckOptions options, ViolationLog violations, ReachCounters reach)
{
    /// <summary>Well below the interval at which a node repeats its watch.</summary>
    private const long PunctualUs = 400_000;

    /// <summary>The step back of the clocks that docs/develop/leases.md allows between a job's response and its
    /// receipt.</summary>
    private const long EarlyReceiptMsMax = 500;

    /// <summary>The crashes in a row after which docs/workers.md makes a job dead.</summary>
    private const int CrashesMax = 4;
    private const int CrashesMaxWithProgress = 10;

    private static readonly Counter LateJudged = Counter.Judged("lease-late");
    private static readonly Counter TimeoutJudged = Counter.Judged("lease-timeout");
    private readonly Dictionary<JobKey, JobRecord> _jobs = [];
    private readonly Dictionary<(JobKey Key, CommandNumber Claim), LeaseRecord> _leases = [];
    private readonly ProgressChecker _progress = new(violations);

    /// <summary>Counts how often a rule has judged or excused.</summary>
    public Action<Counter> Count { get; set; } = static _ => { };

    public ConcurrencyChecker Concurrency => field ??= new(violations, counter => Count(counter));

    /// <summary>From this time on, no clock is wrong. Only later leases must time out punctually.</summary>
    public long ClocksRightUs { get; set; }

    private long NowUs => violations.NowUs;

    /// <summary>A command about a job was applied for the first time anywhere.</summary>
    public void Committed(CommandNumber number, KeyedCommand command, in JobAnswer answer)
    {
        switch (command)
        {
            case CreateJob create when answer.IsNew:
                _jobs.TryAdd(command.Key, new JobRecord(create, NowUs));
                break;
            case CancelJob when answer.State == JobState.Cancelled:
                _jobs[command.Key].State = JobState.Cancelled;
                break;
            case ClaimJob claim when answer.IsOk:
                var job = _jobs[command.Key];
                EndUnreported(job.Open, "another claim");
                job.Open = new LeaseRecord(command.Key, number, claim.Mode) { ClaimedUs = NowUs };
                _leases.Add((command.Key, number), job.Open);
                job.State = JobState.Claimed;
                break;
            case ExtendClaim receipt when _leases.GetValueOrDefault((command.Key, receipt.Claim)) is { } lease:
                CheckReceipt(lease, _jobs[command.Key].Create.TriggerTime - receipt.Time);
                lease.IsNamed |= receipt.Note is not null;
                lease.HasProgress |= receipt.Note?.Progress is not null;
                break;
            case RecordOutcome outcome when answer.IsOk:
                Settled(_jobs[command.Key], outcome, answer.State);
                break;
            default:
                // No other command decides who holds a job.
                break;
        }
    }

    /// <summary>A node answers a poll.</summary>
    public void HandedOut(PollRequest poll, PulledJobs response)
    {
        var jobs = response.Jobs;
        Require(poll.SendsReceipts || !response.AwaitsReceipts, "lease-receipt", "a plain poll is asked for receipts");
        Require(jobs.Count <= poll.JobsMax, "lease-slots", $"a poll for {poll.JobsMax} jobs gets {jobs.Count}");
        foreach (var pulled in jobs)
        {
            if (!_leases.TryGetValue((pulled.Key, pulled.Lease.Claim), out var lease))
            {
                violations.Add("lease-uncommitted", $"{pulled.Key} reaches a worker without a committed claim");
                continue;
            }

            Require(lease.HandedUs is null, "lease-twice", $"{lease} reaches a second worker");
            lease.HandedUs = NowUs;
            _progress.HandedOut(pulled);
            lease.AwaitsReceipt = response.AwaitsReceipts;
            CheckDue(_jobs[pulled.Key], lease);
            if (!response.AwaitsReceipts)
            {
                Begin(pulled, lease);
                Promise(lease, NowUs + (1_000L * pulled.LeaseMs));
            }
        }
    }

    /// <summary>A worker is about to report a result.</summary>
    public void Reported(PulledJob job, WorkResult result)
    {
        _leases[(job.Key, job.Lease.Claim)].Result = result;
        if (result == WorkResult.Release)
        {
            _progress.Released(job);
        }
    }

    /// <summary>A worker's call has its result, <paramref name="agoUs"/> after it was sent.</summary>
    public void Answered(PulledJob pulled, LeaseCall call, long agoUs, in JobAnswer answer)
    {
        var (lease, job, sentUs) = (_leases[(pulled.Key, pulled.Lease.Claim)], _jobs[pulled.Key], NowUs - agoUs);
        if (call.Lease != pulled.Lease)
        {
            Require(!answer.IsOk, "lease-forged", $"a forged {lease} is accepted");
        }
        else if (answer.Code == ErrorCode.TooLate)
        {
            Require(NowUs >= lease.PromisedUs || lease.Result is not null, "lease-broken", $"{lease} is called lost");
        }
        else if (answer.Body is LeaseView { Status: not LeaseStatus.TimedOut } view)
        {
            Begin(pulled, lease);
            _progress.Confirmed((ExtendLease)call);
            Promise(lease, sentUs + (1_000L * view.LeaseMs));
            var isStopped = job.StoppedUs < sentUs;
            reach.Hit(Reach.WorkerToldOfCancel, isStopped ? 1 : 0);
            Require(!isStopped || view.Status == LeaseStatus.Cancelled, "lease-cancel", $"{lease} hides a cancel");
            CheckTimeout(lease, sentUs);
        }
        else if (answer.IsOk && call is EndLease { Result: WorkResult.Done })
        {
            Require(job.State == JobState.Delivered, "lease-report", $"{lease} is done, the job is {job.State}");
        }
    }

    /// <summary>Returns whether a job has a claim, or has had one that was not released.</summary>
    public bool WasClaimed(JobKey key) => _jobs[key].State != JobState.Scheduled;

    /// <summary>A create or a cancel has succeeded.</summary>
    public void Acknowledged(JobKey key, in JobAnswer answer)
    {
        if (!_jobs.TryGetValue(key, out var job))
        {
            violations.Add("acknowledged-unapplied", $"{key} is acknowledged, but no replica applied it");
        }
        else if (answer.Cancel == CancelResult.Stopped)
        {
            job.StoppedUs ??= NowUs;
        }
    }

    /// <summary>Checks, long after the faults, that all jobs have ended, unless the clocks have stepped back.</summary>
    public void CheckEnd()
    {
        var overdueMs = ((NowUs + (options.CommonClock?.RangeUs(0).LeastUs ?? 0)) / 1_000) - options.LivenessMs;
        foreach (var (key, job) in _jobs)
        {
            var isOpen = job.State is JobState.Scheduled or JobState.Claimed or JobState.Retrying
                && job.DueMs < overdueMs;
            Require(!isOpen, "lease-stuck", $"{key} is still {job.State}");
            reach.Hit(Reach.DeadlyJobDied, job is { Work: Work.Deadly, State: JobState.Dead } ? 1 : 0);
        }
    }

    private void Settled(JobRecord job, RecordOutcome outcome, JobState state)
    {
        var lease = _leases.GetValueOrDefault((outcome.Key, outcome.Claim));
        Concurrency.Ended(outcome.Key, outcome.Claim);
        var isOpen = lease is not null && lease == job.Open;
        Require(isOpen || job.Open is null || state == JobState.Claimed, "lease-fence", $"{lease} ends {job.Open}");
        var isDone = state != JobState.Delivered || job.Handed.Exists(old => old.Result == WorkResult.Done);
        Require(isDone, "lease-report", $"{lease} is delivered, but no worker has done it");
        reach.Hit(Reach.DoneAfterLapse, !isOpen && state == JobState.Delivered && job.State != state ? 1 : 0);
        (job.State, job.Open) = (state, isOpen ? null : job.Open);
        job.DueMs = isOpen ? Math.Max(job.DueMs, outcome.Due.Value) : job.DueMs;
        var isLapse = outcome.Error is AttemptError.LeaseExpired or AttemptError.LeaderLost;
        var isTakenBack = outcome.Outcome == OutcomeKind.Release && lease?.MayBeReleased != true;
        if (isOpen && (isLapse || isTakenBack || outcome is not SettleLease))
        {
            EndUnreported(lease, $"{outcome.Outcome} with {outcome.Error}");
        }

        // A worker that has given its name is taken to have crashed, which is no failure.
        var isExpired = outcome.Error == AttemptError.LeaseExpired;
        job.FailedCount += isOpen && (outcome.Error == AttemptError.Worker || (isExpired && !lease!.IsNamed)) ? 1 : 0;
        if (isOpen && outcome.Outcome != OutcomeKind.Release && !outcome.WroteNothing)
        {
            job.LapseCount = isExpired ? job.LapseCount + 1 : 0;
            CheckCrashes(job, lease!, outcome);
        }

        // These workers postpone as if they stopped, so only new progress renews the attempts.
        var isRenewed = isOpen && outcome.Error == AttemptError.Postponed && lease!.HasProgress;
        job.FailedCount = isRenewed ? 0 : job.FailedCount;
        var isLate = job.FailedCount >= WorkPlan.AttemptsMax && state == JobState.Retrying;
        Require(!isLate, "lease-attempts", $"{outcome.Key} is tried again after {job.FailedCount} failures");
    }

    private void CheckCrashes(JobRecord job, LeaseRecord lease, RecordOutcome outcome)
    {
        if (outcome is { Error: AttemptError.LeaseExpired, Outcome: not OutcomeKind.Unknown } && lease.IsNamed)
        {
            var isRight = outcome.Outcome == OutcomeKind.Dead
                ? job.LapseCount >= CrashesMax
                : job.LapseCount < (lease.HasProgress ? CrashesMaxWithProgress : CrashesMax);
            Require(isRight, "lease-attempts", $"{lease} ends with {outcome.Outcome} after {job.LapseCount} crashes");
        }
    }

    /// <summary>Called when a worker may run a job: with the poll's response, or with that to its receipt.</summary>
    private void Begin(PulledJob pulled, LeaseRecord lease)
    {
        var job = _jobs[pulled.Key];
        if (!job.Handed.Contains(lease))
        {
            var isRepeat = lease.Mode == DeliveryMode.AtMostOnce && job.Handed.Exists(old => !old.MayBeReleased);
            Require(!isRepeat, "lease-twice", $"{lease} repeats an at-most-once job");
            job.Handed.Add(lease);
            CheckPunctual(job, lease);
            if (job.Open == lease)
            {
                Concurrency.Begun(pulled, lease.ClaimedUs);
            }
        }
    }

    private void EndUnreported(LeaseRecord? lease, string how)
    {
        if (lease is not null)
        {
            lease.TakenUs = NowUs;
            var leftMs = (lease.PromisedUs - NowUs) / 1_000;
            Require(lease.PromisedUs <= NowUs, "lease-broken", $"{lease} ends {leftMs} ms too early by {how}");
        }
    }

    private void Promise(LeaseRecord lease, long untilUs)
    {
        lease.PromisedUs = Math.Max(lease.PromisedUs, untilUs);
        Require(!(lease.TakenUs < untilUs), "lease-broken", $"{lease} is promised beyond its end");
    }

    private void CheckDue(JobRecord job, LeaseRecord lease)
    {
        var mostUs = LateUsOf(job) + (options.CommonClock?.OffsetUsMax ?? 0);
        Require(mostUs >= -options.ClockErrorUs, "early", $"{lease} is handed out {-mostUs / 1_000} ms early");
    }

    /// <summary>A receipt is judged when the leader accepts it. Like a webhook on the wire, the response may then
    /// take any time, in which the clocks may step back.</summary>
    private void CheckReceipt(LeaseRecord lease, long earlyMs)
    {
        var isEarly = lease.AwaitsReceipt && earlyMs > EarlyReceiptMsMax;
        Require(!isEarly, "early", $"the receipt for {lease} is accepted {earlyMs} ms early");
        lease.AwaitsReceipt = false;
    }

    private long LateUsOf(JobRecord job) => NowUs - (1_000 * job.Create.TriggerTime.Value);

    private void CheckPunctual(JobRecord job, LeaseRecord lease)
    {
        if (job is { Work: Work.Punctual, Handed.Count: 1 })
        {
            // A create that needed a second try may be stored after its job's time.
            var offsetUs = options.CommonClock?.RangeUs(NowUs).LeastUs ?? 0;
            var leastUs = Math.Min(LateUsOf(job) + offsetUs, NowUs - job.StoredUs);
            Count(LateJudged);
            Require(leastUs <= PunctualUs, "lease-late", $"{lease} reaches an idle worker after {leastUs / 1_000} ms");
        }
    }

    private void CheckTimeout(LeaseRecord lease, long sentUs)
    {
        if (lease.HandedUs >= ClocksRightUs)
        {
            var overUs = sentUs - lease.HandedUs - (1_000L * WorkPlan.TimeoutMs);
            Count(TimeoutJudged);
            var isInTime = overUs <= 10 * options.ClockErrorUs;
            Require(isInTime, "lease-timeout", $"{lease} is renewed {overUs / 1_000} ms late");
        }
    }

    private void Require(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            violations.Add(rule, otherwise);
        }
    }

    private sealed class JobRecord(CreateJob create, long storedUs)
    {
        public CreateJob Create => create;

        public long StoredUs => storedUs;

        public Work Work { get; } = (Work)create.Content.Meta.Span[0];

        public JobState State { get; set; } = JobState.Scheduled;

        public LeaseRecord? Open { get; set; }

        public List<LeaseRecord> Handed { get; } = [];

        public long DueMs { get; set; } = create.TriggerTime.Value;

        public int FailedCount { get; set; }

        /// <summary>Its latest attempts in a row whose leases have lapsed.</summary>
        public int LapseCount { get; set; }

        /// <summary>When a client learned that it had stopped the job.</summary>
        public long? StoppedUs { get; set; }
    }

    private sealed class LeaseRecord(JobKey key, CommandNumber claim, DeliveryMode mode)
    {
        public bool IsNamed { get; set; }

        public bool HasProgress { get; set; }

        public DeliveryMode Mode => mode;

        public long ClaimedUs { get; init; }

        public long? HandedUs { get; set; }

        public bool AwaitsReceipt { get; set; }

        /// <summary>Its worker may rely on it until this time.</summary>
        public long PromisedUs { get; set; }

        /// <summary>When it ended without a report of its worker.</summary>
        public long? TakenUs { get; set; }

        public WorkResult? Result { get; set; }

        public bool MayBeReleased => Result is WorkResult.Release or WorkResult.Decline;

        public override string ToString() => $"lease {claim} of {key}";
    }
}
