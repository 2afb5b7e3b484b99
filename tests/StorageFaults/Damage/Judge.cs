using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Node.Salvage;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>What a fault has cost, in jobs.</summary>
/// <param name="Unfinished">The jobs that had to arrive when the damage happened.</param>
/// <param name="Lost">The jobs that never arrived, and were not shown as in doubt.</param>
/// <param name="InDoubt">The jobs that were shown as in doubt, including cancelled and delivered ones.</param>
internal readonly record struct Cost(int Unfinished, int Lost, int InDoubt);

/// <summary>Judges a node after the remedy: each job arrives, is shown as in doubt, or is counted as lost.</summary>
internal sealed class Judge(TrialNode node, Ledger ledger, Recipient recipient, Findings findings)
{
    private const string InDoubtReason = "in_doubt";
    private const int QuietRoundsMin = 3;

    private readonly Client _client = new(node, ledger, recipient);
    private readonly UnixMs _begunAt = node.Wall;

    /// <summary>What the fault could affect.</summary>
    public required Reach Reach { get; init; }

    /// <summary>The report of the repair; empty if there was none.</summary>
    public required IReadOnlyList<SalvageResult> Repaired { get; init; }

    /// <summary>The backup that has filled the losses; null for none.</summary>
    public Backup? Filled { get; init; }

    /// <summary>Lets time pass until all is due, and decides the jobs in doubt as their owner would.</summary>
    /// <returns>The numbers of lost jobs and of jobs in doubt.</returns>
    public (int Lost, int InDoubt) Run()
    {
        recipient.IsFlaky = false;
        Drain();
        var inDoubt = FindInDoubt();
        CheckInDoubt(inDoubt);
        inDoubt.ForEach(Decide);
        Drain();

        var shown = inDoubt.Select(static view => Recipient.IdOf(view.Key, view.Content)).ToHashSet();
        var lost = ledger.Jobs.Where(static job => job.Fate == Fate.Pending).ToList();
        CheckLost(lost);
        CheckNewWork();
        return (lost.Count(job => !shown.Contains(job.Id)), inDoubt.Count);
    }

    /// <summary>Runs until nothing arrives any more. Each pause is longer than a retry's backoff.</summary>
    private void Drain()
    {
        recipient.EndOpen();
        node.Skip(Math.Max(0, ledger.Horizon - node.Wall));
        for (var quietRounds = 0; quietRounds < QuietRoundsMin && ledger.Jobs.Any(IsAwaited);)
        {
            var before = recipient.AttemptCount;
            node.Run(1_000);
            quietRounds = recipient.AttemptCount == before ? quietRounds + 1 : 0;
            if (quietRounds > 0)
            {
                node.Skip(6 * TimeSpan.MillisecondsPerMinute);
            }
        }

        // A job that must not be sent gets its chance too.
        node.Skip(6 * TimeSpan.MillisecondsPerMinute);
        node.Run(2_000);
        _client.Confirm();
    }

    private static bool IsAwaited(TrialJob job) => job.Fate == Fate.Pending;

    /// <summary>Uses the node's own list, so that jobs which the client never wrote are seen too.</summary>
    private List<JobView> FindInDoubt() =>
    [
        .. node.ListAll(static range => new ListJobs { Range = range, State = JobState.Unknown })
            .SelectMany(static page => page.Items)
            .Where(static job => FailureReason.Of(job.State, job.Attempts) == InDoubtReason),
    ];

    private void CheckInDoubt(List<JobView> inDoubt)
    {
        var needless = new List<TrialJob>();
        foreach (var view in inDoubt)
        {
            if (ledger.Find(Recipient.IdOf(view.Key, view.Content)) is not { } job)
            {
                findings.Add("unknown-in-doubt", $"{view.Key} was never written");
            }
            else if (!job.Serials.Exists(serial => TrialJob.IsMetaOf(serial, view.Content.Meta)))
            {
                findings.Add("wrong-meta", $"{job} is in doubt with a meta that it never had");
            }
            else if (!Reach.MayBeInDoubt(job) && job.Fate != Fate.Uncertain && !MayComeFromBackup(job))
            {
                needless.Add(job);
            }
        }

        if (needless.Count > Reach.FalsePositivesMax)
        {
            needless.ForEach(job => findings.Add("needless-doubt", job.ToString()));
        }

        foreach (var group in inDoubt.GroupBy(static view => TrialJob.GroupOf(view.Key)))
        {
            var reported = Repaired.FirstOrDefault(report => report.Group == group.Key)?.DoubtCount ?? 0;
            if (Filled is null && reported < group.Count())
            {
                findings.Add("doubt-unreported", $"group {group.Key} has {group.Count()}, its report says {reported}");
            }
        }
    }

    /// <summary>A cancel leaves no trace of a job whose row is lost, so a fill may bring that job back in doubt.
    /// </summary>
    private bool MayComeFromBackup(TrialJob job) =>
        Filled is not null && Reach.Gaps.ContainsKey(job.Group) && job.Serials[0] < Filled.LastSerial;

    /// <summary>The owner releases a job that should still arrive, and cancels any other.</summary>
    private void Decide(JobView view)
    {
        var job = ledger.Find(Recipient.IdOf(view.Key, view.Content));
        var isWanted = job is { Fate: Fate.Pending } && TrialJob.IsMetaOf(job.Serial, view.Content.Meta);
        var kind = isWanted ? JobRequestKind.Redrive : JobRequestKind.Cancel;
        var request = new JobRequest { Kind = kind, Key = view.Key, RequestId = new((UInt128)ledger.NextSerial()) };
        if (job is not null)
        {
            // An owner who finds an outdated version knows that the job needs to be written again.
            var fate = isWanted || !IsAwaited(job) ? job.Fate : Fate.Over;
            ledger.Put(job.After($"in doubt, {kind}") with { Fate = fate });
        }

        var answer = node.Call(TrialJob.GroupOf(view.Key), request);
        if (!answer.IsOk)
        {
            findings.Add("undecidable", $"{kind} of {job} in doubt: {answer.Code}");
        }
    }

    private void CheckLost(List<TrialJob> lost)
    {
        foreach (var job in lost)
        {
            var found = node.Call(job.Group, new GetJob { Key = job.Key });
            if (found.Body is JobView view && TrialJob.IsMetaOf(job.Serial, view.Content.Meta))
            {
                var reason = view.IsParked ? $"behind {view.Blocker}" : FailureReason.Of(view.State, view.Attempts);
                findings.Add("never-sent", $"{job} is {view.State} {reason}");
            }
            else if (!Reach.MayBeLost(job))
            {
                findings.Add("needless-loss", $"{job} is {(found.IsOk ? found.State : found.Code)}");
            }
            else if (IsOwedByBackup(job))
            {
                findings.Add("not-filled", $"{job} is in the backup, and is {(found.IsOk ? found.State : found.Code)}");
            }
        }

        foreach (var group in lost.GroupBy(static job => job.Group))
        {
            // The future jobs of a schedule are stored nowhere, so no report can count them.
            var count = group.Count(static job => job.Kind != JobKind.Occurrence);
            var report = Repaired.FirstOrDefault(report => report.Group == group.Key);
            if (report is null || report.LostCount + report.UnnamedLostCountMax < count)
            {
                findings.Add("loss-uncounted", $"{count} are lost, such as {group.First()}");
            }
        }
    }

    /// <summary>A schedule owes only the times after the remedy, because it may have made the earlier ones.</summary>
    private bool IsOwedByBackup(TrialJob job) =>
        Filled is not null && Filled.Has(job) && (job.Kind != JobKind.Occurrence || job.NotBefore > _begunAt);

    /// <summary>Each vnode, and each lane, must accept and deliver new jobs.</summary>
    private void CheckNewWork()
    {
        var lanes = ledger.Jobs.Where(static job => job.Kind == JobKind.InLane)
            .Select(static job => job.Id[..(job.Id.IndexOf('}', StringComparison.Ordinal) + 1)])
            .Distinct()
            .Select(static lane => new TrialJob($"{lane}last", JobKind.InLane));
        var plain = Enumerable.Range(0, 100)
            .Select(static number => new TrialJob($"last-{number}", JobKind.Plain))
            .DistinctBy(static job => job.Group);
        var jobs = lanes.Concat(plain).ToList();
        _client.Send(jobs.ConvertAll(job => new Change(JobRequestKind.Create, job, node.Wall + 50)));
        node.Run(2_000);
        _client.Confirm();
        foreach (var job in jobs.Select(job => ledger[job.Id]).Where(static job => job.Fate != Fate.Over))
        {
            findings.Add("new-job-not-delivered", job.ToString());
        }
    }
}
