using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Applies one entry to the cluster, following rules 2 and 3 of <see cref="OutboxSender"/>.</summary>
/// <param name="entry">The entry, as it was before this try.</param>
/// <param name="database">Contains the entry, unless another relay has deleted it.</param>
/// <param name="tenants">Determines the id of the entry's job.</param>
/// <param name="cluster">Finds that job.</param>
/// <param name="log">Records the cancels that have no effect.</param>
internal sealed class OutboxChange(
    OutboxEntry entry, OutboxDatabase database, TenantRules tenants, OutboxJobs cluster, ILogger log)
{
    private const string JobExists = "E003";

    private ChangeOptions Traced => new() { TraceParent = entry.TraceParent };

    /// <param name="turns">Limits the concurrency of entries that need more than one gathered create.</param>
    /// <param name="token">Ends the flush.</param>
    /// <returns>Null if the change was made; otherwise why it cannot be made now.</returns>
    /// <exception cref="TimeMachineException">A request has failed.</exception>
    public async Task<string?> TryMakeAsync(SemaphoreSlim turns, CancellationToken token)
    {
        if (entry.Meta is null || !tenants.IsFinal(entry.JobId)
            || cluster.FormerCollectionsOf(entry.Collection).Count > 0)
        {
            return await InTurnAsync(turns, () => TryFindAndChangeAsync(token), token).ConfigureAwait(false);
        }

        var jobs = cluster.Of(entry.Collection);
        return await TryCreateAsync(jobs, entry.JobId, token).ConfigureAwait(false) is { } other
            ? await InTurnAsync(turns, () => TryReplaceAsync(jobs, entry.JobId, other, token), token)
                .ConfigureAwait(false)
            : null;
    }

    private static async Task<string?> InTurnAsync(
        SemaphoreSlim turns, Func<Task<string?>> work, CancellationToken token)
    {
        await turns.WaitAsync(token).ConfigureAwait(false);
        try
        {
            return await work().ConfigureAwait(false);
        }
        finally
        {
            turns.Release();
        }
    }

    private async Task<string?> TryFindAndChangeAsync(CancellationToken token)
    {
        var id = await tenants.FindIdAsync(entry, token).ConfigureAwait(false);
        var older = await tenants.FindOlderJobAsync(entry, token).ConfigureAwait(false);
        return await (entry.Meta is null ? TryCancelAsync(id, older, token) : TryScheduleAsync(id, older, token))
            .ConfigureAwait(false);
    }

    private async Task<string?> TryScheduleAsync(string? id, Job? older, CancellationToken token)
    {
        if (older is not null && await WasSentAsAsync(older, token).ConfigureAwait(false))
        {
            return null;
        }

        if (id is null)
        {
            return tenants.ExplainMissingId(entry);
        }

        var obstacle = older?.State.IsUnfinished() == true
            ? older
            : await tenants.FindOlderJobInLaneAsync(entry, token).ConfigureAwait(false);
        if (obstacle is not null)
        {
            return tenants.ExplainOlderJob(obstacle);
        }

        var jobs = await cluster.LocateAsync(entry.Collection, id, token).ConfigureAwait(false);
        return await TryCreateAsync(jobs, id, token).ConfigureAwait(false) is { } other
            ? await TryReplaceAsync(jobs, id, other, token).ConfigureAwait(false)
            : null;
    }

    private async Task<string?> TryReplaceAsync(JobsClient jobs, string id, ErrorDetails other, CancellationToken token)
    {
        if (!await database.HasEntryAsync(entry.Id, token).ConfigureAwait(false))
        {
            return null;
        }

        if (cluster.TypeOf(entry) is { } type
            && await type.Accept(new RecipientCheck(jobs, JobOf(id), token)).ConfigureAwait(false) is { } conflict)
        {
            return conflict;
        }

        // A debounce stores the job as the successor of one that is running. Cancelling the successor restores the
        // earlier version, which a late request would match. The shared key makes the node treat it as a repeat.
        var unchanged = Traced with { IfVersion = other.Version!.Value };
        var key = FormattableString.Invariant($"outbox-{entry.Id}-{entry.TriggerTimeMs}-{other.Version}");
        await (other.State == JobState.Running
            ? jobs.DebounceAsync(JobOf(id), waitMax: null, unchanged with { IdempotencyKey = key }, token)
            : jobs.PutAsync(JobOf(id), unchanged, token)).ConfigureAwait(false);
        return null;
    }

    /// <summary>A relay of the release 0.5.0 may have sent the entry with its own id, and not have deleted it. An entry
    /// that has waited for that job is another one, even with the same content.</summary>
    private async Task<bool> WasSentAsAsync(Job older, CancellationToken token)
    {
        var wasRefused = entry.LastError?.StartsWith(TenantRules.OlderJobText, StringComparison.Ordinal) == true;
        if (entry.TryCount == 0 || wasRefused)
        {
            return false;
        }

        var jobs = await cluster.LocateAsync(entry.Collection, older.Id, token).ConfigureAwait(false);
        return await TryCreateAsync(jobs, older.Id, token).ConfigureAwait(false) is null;
    }

    /// <returns>Null if the cluster has the entry's job; otherwise the job that has its id.</returns>
    private async Task<ErrorDetails?> TryCreateAsync(JobsClient jobs, string id, CancellationToken token)
    {
        try
        {
            var type = cluster.TypeOf(entry);
            var change = await RepeatedCreate.SendAsync(type, JobOf(id), job => jobs.CreateAsync(job, Traced, token))
                .ConfigureAwait(false);
            return await FindOtherSuccessorAsync(jobs, change, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal is { Code: JobExists, Error.Details: { } existing })
        {
            // A running job with the same content is refused only after a cancel.
            return existing is { SameContent: true, State: not (JobState.Cancelled or JobState.Running) }
                ? null
                : existing;
        }
    }

    /// <summary>A create also accepts an equal job that has begun, although a successor will replace it.</summary>
    private static async Task<ErrorDetails?> FindOtherSuccessorAsync(
        JobsClient jobs, JobChange change, CancellationToken token) =>
        change is { IsCreated: false, State: JobState.Running or JobState.Retrying }
        && await jobs.GetAsync(change.Id, token).ConfigureAwait(false) is { Successor: { } successor } job
        && successor.Version != change.Version
            ? new ErrorDetails { State = job.State, Version = successor.Version }
            : null;

    private async Task<string?> TryCancelAsync(string? id, Job? older, CancellationToken token)
    {
        if (!tenants.KnowsTenantOf(entry.JobId))
        {
            return tenants.ExplainMissingId(entry);
        }

        var job = id is null ? null : await cluster.FindAsync(entry.Collection, id, token).ConfigureAwait(false);
        if (!await database.HasEntryAsync(entry.Id, token).ConfigureAwait(false))
        {
            return null;
        }

        var outcome = job is null ? CancelOutcome.NotFound : await CancelAsync(job, token).ConfigureAwait(false);
        if (older?.State.IsUnfinished() == true)
        {
            return tenants.ExplainOlderJob(older);
        }

        if (outcome == CancelOutcome.NotFound)
        {
            OutboxLog.NotFound(log, entry.Collection, id ?? entry.JobId);
        }
        else if (outcome is CancelOutcome.Stopped or CancelOutcome.Succeeded)
        {
            OutboxLog.TooLate(log, entry.Collection, job!.Id, outcome);
        }

        return null;
    }

    private Task<CancelOutcome> CancelAsync(Job job, CancellationToken token) => cluster.Of(job.Collection!)
        .CancelAsync(job.Id, new() { IfVersion = job.Successor?.Version ?? job.Version }, token);

    private JobSpec JobOf(string id)
    {
        var (tags, lane) = OutboxLanes.Split(entry);
        return new JobSpec
        {
            Id = id,
            Route = entry.Route!,
            Meta = entry.Meta!,
            Tags = OutboxTags.Parse(tags),
            Lane = lane is null ? null : lane with { Key = JobLane.KeyOf(id)! },
            TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(entry.TriggerTimeMs!.Value),
        };
    }
}
