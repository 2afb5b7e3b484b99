using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Simulation.Together;

/// <summary>The requests that change one job, and keep its content.</summary>
internal sealed class ChangeSteps(Shop shop)
{
    private Ledger Ledger => shop.Ledger;

    public async Task MoveAsync()
    {
        if (await shop.PickAsync(static job => !Ledger.IsFinished(job)) is not { } job)
        {
            return;
        }

        var (_, time) = shop.Works.DrawTime();
        var version = Ledger.NewestVersion(job);
        var answer = await shop.AskAsync(
            JobOperation.Move, (jobs, once) => jobs.MoveAsync(job.Id, time, once with { IfVersion = version }));
        if (answer is var (reply, request))
        {
            Reschedule(JobOperation.Move, reply, request, time.DelayMs);
        }
    }

    public async Task RunAsync()
    {
        if (await shop.PickAsync(static job => !Ledger.IsFinished(job)) is not { } job
            || await shop.AskAsync(JobOperation.Run, (jobs, once) => jobs.RunAsync(job.Id, once))
                is not var (reply, request))
        {
            return;
        }

        // A job that was sent before, or is due in its lane, keeps its version and its position.
        if (Ledger.Of(job.Id).Exists(promise => promise.Version == reply.Version))
        {
            shop.Count(JobOperation.Run, Ledger.Current[job.Id].Work);
            return;
        }

        Reschedule(JobOperation.Run, reply, request, delayMs: 0);
    }

    public async Task ReplayAsync()
    {
        if (await shop.PickAsync(static job => job.State == JobStatus.Succeeded) is { } job
            && await shop.AskAsync(JobOperation.Replay, (jobs, once) => jobs.ReplayAsync(job.Id, once))
                is var (reply, request))
        {
            Ledger.Current[job.Id].Work.Lane?.Note(LimitChangeKind.Kept, request);
            Reschedule(JobOperation.Replay, reply, request, delayMs: 0);
        }
    }

    public async Task CancelAsync()
    {
        var erases = shop.Draws.Chance(1, 5);
        if (await shop.PickAsync(job => erases ? IsGivenUp(job) : !Ledger.IsFinished(job)) is { } job
            && await shop.AskAsync(JobOperation.Cancel, (jobs, once) => jobs.DeleteAsync(job.Id, once))
                is var (reply, request))
        {
            shop.Count(JobOperation.Cancel, Ledger.Current[job.Id].Work);
            Ledger.Cancel(job.Id, request, reply.Deleted == DeleteOutcome.Won ? 0 : reply.AttemptCount);
        }
    }

    public async Task GiveUpAsync()
    {
        await shop.ReadAllAsync();
        if (await shop.PickAsync(static job => job is { State: JobStatus.Retrying, Successor: null }) is { } job
            && await shop.AskAsync(JobOperation.GiveUp, (jobs, once) => jobs.GiveUpAsync(job.Id, once))
                is var (reply, request))
        {
            shop.Count(JobOperation.GiveUp, Ledger.Current[job.Id].Work);
            Ledger.Current[job.Id].IsGivenUp = true;
            Ledger.End(job.Id, request, reply.AttemptCount);
        }
    }

    public async Task RedriveAsync()
    {
        if (await shop.PickAsync(IsGivenUp) is { } job
            && await shop.AskAsync(JobOperation.Redrive, (jobs, once) => jobs.RedriveAsync(job.Id, once))
                is var (_, request))
        {
            Revive(JobOperation.Redrive, Ledger.Current[job.Id], job, job.Version, request);
        }
    }

    /// <summary>Notes that a job waits again at its old position.</summary>
    /// <param name="operation">A redrive or a restore.</param>
    /// <param name="old">The job's last promise.</param>
    /// <param name="before">The job as it was read before.</param>
    /// <param name="version">Its version now.</param>
    /// <param name="request">When the request or the operation was under way.</param>
    public void Revive(JobOperation operation, Promise old, Job before, long version, Period request)
    {
        shop.Count(operation, old.Work);
        old.Work.Lane?.Note(LimitChangeKind.Kept, request);
        Ledger.End(old.Id, request, attemptCount: null);
        Ledger.Add(new Promise(old.Id, version, old.Work, old.Position.At(before.TriggerTimeMs), request)
        {
            AttemptsBefore = before.AttemptCount,
        });
    }

    public static bool IsGivenUp(Job job) => job.State is JobStatus.Dead or JobStatus.Unknown;

    private void Reschedule(JobOperation operation, JobReply reply, Period request, long? delayMs)
    {
        var work = Ledger.Current[reply.Id].Work;
        var position = new Position(reply.TriggerTimeMs, shop.NextRequest()) { DelayMs = delayMs };
        shop.Count(operation, work);
        var promise = new Promise(reply.Id, reply.Version, work, position, request);
        Ledger.Replace(promise, reply.Successor is null ? reply.EarlierAttempts : null);
    }
}
