using System.Net;

namespace TimeMachine.Client;

/// <summary>Finds out whether a schedule already does the work of a job that is about to be enqueued.</summary>
/// <param name="client">The client.</param>
/// <param name="type">The job's type. Its own schedule has the type's collection or a lane's key as its id.</param>
internal sealed class ScheduledRuns(TimeMachineClient client, JobType type)
{
    private const int ScheduleIdCharsMax = 200;

    /// <summary>Enqueues a job in one call, unless the node finds an unfinished run of a related schedule.</summary>
    /// <returns>Null if the call was inconclusive, or if the node cannot derive the schedules from the job.</returns>
    public Task<bool?> TryEnqueueAsync(string id, JobSpec job, CancellationToken token)
    {
        // The node derives the schedules from the job's collection and id.
        var isPlain = (job.Id == id || (job.Lane is { Key: var key } && job.Id == $"{{{key}}}{id}"))
            && type.CollectionOf(job.Id) == type.Collection;
        return isPlain
            ? client.Jobs(type.Collection).ByFullId.EnqueueIfSchedulesIdleAsync(job, token)
            : Task.FromResult<bool?>(null);
    }

    /// <summary>Returns whether the schedule with the job's id has an unfinished run, or the type's own schedule has
    /// one with the job's meta. A key that may not read finds none.</summary>
    public async Task<bool> IsAnyUnfinishedAsync(string id, JobSpec job, CancellationToken token)
    {
        try
        {
            return await HasRunAsync(id, meta: null, token).ConfigureAwait(false)
                || (id != type.Collection && await HasRunAsync(type.Collection, job.Meta, token).ConfigureAwait(false))
                || (type.Shared is null && job.Lane is { Key: var key }
                    && await HasRunAsync(key, job.Meta, token).ConfigureAwait(false));
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == (int)HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    private static bool IsScheduleId(string id) =>
        id.EnumerateRunes().Count() <= ScheduleIdCharsMax && !id.AsSpan().ContainsAny('{', '}');

    /// <summary>Reads the jobs themselves, because a restored schedule may list a job that its backup lacked.</summary>
    private async Task<bool> HasRunAsync(string scheduleId, string? meta, CancellationToken token)
    {
        var schedule = IsScheduleId(scheduleId)
            ? await client.Schedules(type.Collection).GetAsync(scheduleId, token).ConfigureAwait(false)
            : null;
        foreach (var id in schedule?.OpenJobs ?? [])
        {
            var run = await client.Jobs(type.Collection).GetAsync(id, token).ConfigureAwait(false);
            if (run is not null && run.State.IsUnfinished()
                && (meta is null || run.Meta == meta || type.OtherFormsOf(meta).Contains(run.Meta)))
            {
                return true;
            }
        }

        return false;
    }
}
