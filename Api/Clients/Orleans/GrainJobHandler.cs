using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;

namespace TimeMachine.Orleans;

/// <summary>Turns a due job into a call of its grain, on whichever silo that is.</summary>
internal sealed class GrainJobHandler<T>(IServiceProvider services) : JobHandler<GrainJob<T>>
{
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
            StoredTags = context.Tags.Count == 0 ? null : context.Tags.ToDictionary(),
            TraceParent = Activity.Current?.Id,
            TraceState = Activity.Current?.TraceStateString,
        };
        if (ReturnsOutcome(id.Type))
        {
            return await grains.GetGrain<IGrainJobHandler<T>>(id).HandleJobAsync(job.Data, attempt, cancellationToken)
                .ConfigureAwait(false);
        }

        await grains.GetGrain<IGrainWithJobs<T>>(id).ReceiveJobAsync(job.Data, attempt, cancellationToken)
            .ConfigureAwait(false);
        return JobOutcome.Done;
    }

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
