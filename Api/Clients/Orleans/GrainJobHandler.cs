using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;

namespace TimeMachine.Orleans;

/// <summary>Turns a due job into a call of its grain, on whichever silo that is.</summary>
internal sealed class GrainJobHandler<T>(IServiceProvider services) : JobHandler<GrainJob<T>>
{
    private const string ReturnedAfterStop = "The grain has returned after it was told to stop. To say that its work "
        + "is finished, implement IGrainJobHandler, and return JobOutcome.Done.";

    private static readonly TimeSpan PauseAfterOutage = TimeSpan.FromSeconds(1);

    public override async Task<JobOutcome> HandleAsync(
        GrainJob<T> job, AttemptContext context, CancellationToken cancellationToken)
    {
        if (!GrainIdText.TryParse(job.Grain, out var id))
        {
            return JobOutcome.Never.Because("The data of the job names no grain.");
        }

        var grains = services.GetRequiredService<IGrainFactory>();
        var attempt = new GrainJobAttempt(context.JobId, context.WebhookId, context.Attempt, context.TriggerTime)
        {
            NominalTime = context.NominalTime,
            Fence = context.Fence,
            DeadlineCollection = IsDeadline(context.JobId) ? context.Collection : null,
            StoredTags = context.Tags.Count == 0 ? null : context.Tags.ToDictionary(),
            TraceParent = Activity.Current?.Id,
            TraceState = Activity.Current?.TraceStateString,
        };
        cancellationToken.ThrowIfCancellationRequested();
        using var giveUp = new CancellationTokenSource();
        var call = ReturnsOutcome(id.Type)
            ? grains.GetGrain<IGrainJobHandler<T>>(id).HandleJobAsync(job.Data, attempt, giveUp.Token)
            : ReceiveAsync(giveUp.Token);
        await ((Task)call.WaitAsync(cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!call.IsCompleted && !await TryStopAsync(grains, id, attempt).ConfigureAwait(false))
        {
            await giveUp.CancelAsync().ConfigureAwait(false);
        }

        return call.Exception?.InnerException is UncheckedDeadlineException outage
            ? JobOutcome.Postpone(PauseAfterOutage).Because(outage.Message)
            : await call.ConfigureAwait(false);

        async Task<JobOutcome> ReceiveAsync(CancellationToken token)
        {
            await grains.GetGrain<IGrainWithJobs<T>>(id).ReceiveJobAsync(job.Data, attempt, token)
                .ConfigureAwait(false);
            return cancellationToken.IsCancellationRequested
                ? throw new OperationCanceledException(ReturnedAfterStop, cancellationToken)
                : JobOutcome.Done;
        }
    }

    /// <returns>False if the call still waits for its grain, or if the grain's silo cannot stop it.</returns>
    private static async Task<bool> TryStopAsync(IGrainFactory grains, GrainId id, GrainJobAttempt attempt)
    {
        var stop = grains.GetGrain<IGrainJobExtension>(id).TryStopAsync(attempt.WebhookId, attempt.Fence);
        await ((Task)stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return stop.IsCompletedSuccessfully && await stop.ConfigureAwait(false);
    }

    private bool IsDeadline(string id) =>
        ((GrainJobFormat<T>)services.GetRequiredService<JobTypes>().Of<GrainJob<T>>().Format).IsDeadline(id);

    /// <summary>The grain's code decides, and not the job. So waiting jobs follow a grain that changes its interface.
    /// If only other silos have the grain's class, the known interfaces decide.</summary>
    private bool ReturnsOutcome(GrainType type)
    {
        if (services.GetService<GrainClassMap>() is { } classes && classes.TryGetGrainClass(type, out var grainClass))
        {
            return IsHandler(grainClass);
        }

        return services.GetRequiredService<IOptions<GrainTypeOptions>>().Value.Interfaces.Any(IsHandler);
    }

    private static bool IsHandler(Type type) => type.IsAssignableTo(typeof(IGrainJobHandler<T>));
}
