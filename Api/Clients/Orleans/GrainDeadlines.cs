using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Orleans;

/// <summary>The deadlines of a grain: jobs that it sets for itself, one for each type and name.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails, and
/// <see cref="InvalidOperationException"/> if the type is not registered or has lanes, or if the grain does not
/// receive it.</remarks>
public static class GrainDeadlines
{
    /// <summary>Sets or moves a deadline. The grain no longer receives the earlier job, even if that is already on its
    /// way or waits for a retry.</summary>
    /// <param name="grain"><c>this</c>.</param>
    /// <param name="job">What the grain receives.</param>
    /// <param name="at">When it is due. A past time means now.</param>
    /// <param name="name">Tells several deadlines of one type apart. Other grains can use the same name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task SetJobAsync<T>(
        this IGrainBase grain,
        T job,
        DateTimeOffset at,
        string? name = null,
        CancellationToken cancellationToken = default) =>
        SetAsync(grain, job, new() { Id = IdOf<T>(grain, name), At = at }, cancellationToken);

    /// <summary>Sets or moves a deadline that is due after a delay. The rules are those of the overload with a time.
    /// </summary>
    public static Task SetJobAsync<T>(
        this IGrainBase grain,
        T job,
        TimeSpan after,
        string? name = null,
        CancellationToken cancellationToken = default) =>
        SetAsync(grain, job, new() { Id = IdOf<T>(grain, name), After = after }, cancellationToken);

    /// <summary>Cancels a deadline. The grain no longer receives its job, even if that is already on its way.</summary>
    /// <returns>False if the deadline was not set, or has finished.</returns>
    public static async Task<bool> CancelJobAsync<T>(
        this IGrainBase grain, string? name = null, CancellationToken cancellationToken = default)
    {
        var id = IdOf<T>(grain, name);
        var outcome = CancelOutcome.NotFound;
        await ChangeAsync<T>(grain, id, async jobs =>
        {
            outcome = await jobs.CancelAsync<GrainJob<T>>(id, cancellationToken).ConfigureAwait(false);
            return null;
        }).ConfigureAwait(false);
        return outcome is CancelOutcome.Won or CancelOutcome.Stopped;
    }

    /// <summary>Returns when a deadline is or was due; null if it was not set, or has finished.</summary>
    public static async Task<DateTimeOffset?> GetJobTimeAsync<T>(
        this IGrainBase grain, string? name = null, CancellationToken cancellationToken = default)
    {
        var id = IdOf<T>(grain, name);
        var stored = await grain.GrainContext.ActivationServices.GetRequiredService<IJobScheduler>()
            .GetAsync<GrainJob<T>>(id, cancellationToken).ConfigureAwait(false);
        return stored?.Details switch
        {
            { Successor: { } next } => next.TriggerTime,
            { IsStopped: false } job when job.State.IsUnfinished() => job.TriggerTime,
            _ => null,
        };
    }

    /// <summary>Returns a filter for all jobs of a grain, for <see cref="IJobScheduler.SearchAsync"/>.</summary>
    public static JobSearch JobsOfGrain(this GrainId grain) =>
        JobSearch.ByTag(GrainNames.GrainTag, GrainNames.TagOf($"{grain}"));

    private static Task<JobChange?> SetAsync<T>(
        IGrainBase grain, T data, NewJobOptions options, CancellationToken token) =>
        ChangeAsync<T>(
            grain, options.Id!, jobs => jobs.SetTimerAsync(grain.GrainContext.GrainId.JobFor(data), options, token));

    /// <summary>Runs a change in its turn. The change returns the waiting job, if it knows that.</summary>
    private static Task<JobChange?> ChangeAsync<T>(
        IGrainBase grain, string id, Func<JobScheduler, Task<JobChange?>> change)
    {
        var services = grain.GrainContext.ActivationServices;
        var known = KnownDeadlines.Of(grain.GrainContext);
        var types = services.GetRequiredService<JobTypes>();
        var jobs = new JobScheduler(
            services.GetRequiredService<TimeMachineClient>(), types, services.GetRequiredService<JobSpecFactory>());
        var collection = types.Of<GrainJob<T>>().Collection;
        return services.GetRequiredService<DeadlineTurns>().RunAsync(id, isChange: true, async () =>
        {
            known?.Forget(collection, id);
            var waiting = await change(jobs).ConfigureAwait(false);
            if (waiting is not null)
            {
                known?.Add(collection, waiting);
            }

            return waiting;
        });
    }

    private static string IdOf<T>(IGrainBase grain, string? name)
    {
        ArgumentNullException.ThrowIfNull(grain);
        var context = grain.GrainContext;
        var type = context.ActivationServices.GetService<JobTypes>()?.Find<GrainJob<T>>();
        var problem = type switch
        {
            null => $"Call AddGrainJob<{typeof(T).Name}>() after silo.AddTimeMachine().",
            { Format.Owner: null } => "Register it with the result of silo.AddTimeMachine().",
            { LaneOf: not null } => "Its lane is a part of its id. Schedule it with IJobScheduler and JobFor.",
            _ when grain is not (IGrainWithJobs<T> or IGrainJobHandler<T>) =>
                $"Implement IGrainWithJobs<{typeof(T).Name}> in {grain.GetType().Name}.",
            _ => null,
        };
        return problem is null
            ? GrainNames.DeadlinePrefixOf(type!.Format.Owner!) + GrainNames.PrefixOf(context.GrainId)
                + GrainNames.PartOf(name ?? "")
            : throw new InvalidOperationException($"{typeof(T).Name} cannot be a deadline of this grain. {problem}");
    }
}
