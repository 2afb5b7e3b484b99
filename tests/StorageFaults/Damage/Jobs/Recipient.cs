using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Triggering;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>Receives the node's attempts, and checks each against the ledger. These rules hold at all times: before the
/// damage, while it is unnoticed, and after the repair.</summary>
internal sealed class Recipient(Ledger ledger, Findings findings)
{
    private readonly List<Action<AttemptResult>> _open = [];

    /// <summary>Whether some attempts fail. Otherwise all succeed.</summary>
    public bool IsFlaky { get; set; } = true;

    /// <summary>Whether attempts get no response until <see cref="EndOpen"/>.</summary>
    public bool IsSilent { get; set; }

    /// <summary>The jobs that got a final response, and whose result the node has not shown yet.</summary>
    public Dictionary<string, JobKey> Unconfirmed { get; } = [];

    public int AttemptCount { get; private set; }

    public void Receive(SendRequest request, UnixMs now, Action<AttemptResult> end)
    {
        AttemptCount++;
        var id = IdOf(request.Key, request.Content);
        if (ledger.Find(id) is not { } job)
        {
            findings.Add("unknown-sent", $"{request.Key} was never written");
            end(AttemptResult.Done(200, 1));
            return;
        }

        Check(job, request, now);
        var isCurrent = job.Fate is Fate.Pending or Fate.Arrived && TrialJob.IsMetaOf(job.Serial, request.Content.Meta);
        var result = IsSilent ? (AttemptResult?)null : Respond(job, request.Attempt);
        job = job.After($"sent at {now} ({result?.HttpStatus})");
        if (isCurrent && job.Kind == JobKind.AtMostOnce)
        {
            job = job with { Fate = Fate.Over };
        }
        else if (isCurrent && result is { Verdict: not AttemptVerdict.Retry })
        {
            job = job with { Fate = Fate.Arrived };
            Unconfirmed[id] = request.Key;
        }

        ledger.Put(job);
        if (result is { } response)
        {
            end(response);
        }
        else
        {
            _open.Add(end);
        }
    }

    /// <summary>Lets the attempts without a response time out.</summary>
    public void EndOpen()
    {
        _open.ForEach(static end => end(AttemptResult.Lost(AttemptError.Timeout, 1)));
        _open.Clear();
    }

    /// <summary>An at-most-once job that was claimed when its node ended becomes unknown, even if it was never sent.
    /// </summary>
    public void OnNodeEnded(UnixMs now)
    {
        var mayBeClaimed = ledger.Jobs.Where(
            job => job is { Kind: JobKind.AtMostOnce, Fate: Fate.Pending } && job.NotBefore < now + 100);
        foreach (var job in mayBeClaimed.ToList())
        {
            ledger.Put(job.After("due as the node ended") with { Fate = Fate.Uncertain });
        }
    }

    /// <summary>Returns the ledger's name for a job.</summary>
    public static string IdOf(JobKey key, JobContent content) =>
        content.Nominal != default && OccurrenceId.TrySplit(key.Id, out var schedule, out _)
            ? TrialSchedule.NameOf(schedule, content.Nominal)
            : key.Id;

    private AttemptResult Respond(TrialJob job, int attempt)
    {
        if (IsFlaky && job.Kind == JobKind.Plain && job.Serial % 41 == 0)
        {
            return AttemptResult.Refused(AttemptVerdict.Never, 410, 1);
        }

        return IsFlaky && job.Kind != JobKind.AtMostOnce && job.Serial % 7 == 0 && attempt < 4
            ? AttemptResult.Refused(AttemptVerdict.Retry, 500, 1)
            : AttemptResult.Done(200, 1);
    }

    private void Check(TrialJob job, SendRequest request, UnixMs now)
    {
        var serial = job.Serials.Find(serial => TrialJob.IsMetaOf(serial, request.Content.Meta));
        if (serial == 0)
        {
            findings.Add("wrong-meta", $"{job} was sent with a meta that it never had");
        }
        else if (job.Fate == Fate.Uncertain || serial == job.Predecessor)
        {
            return;
        }
        else if (serial != job.Serial)
        {
            findings.Add("other-version-sent", $"{job} was sent in version #{serial}");
        }
        else if (job.Fate == Fate.Over)
        {
            findings.Add("finished-sent", $"{job} was sent at {now}");
        }
        else if (now < job.NotBefore)
        {
            findings.Add("early", $"{job} was sent {job.NotBefore - now} ms early");
        }
    }
}
