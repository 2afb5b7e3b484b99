using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.OrleansClient;

/// <summary>Makes each call of the cluster's grains a <see cref="GrainCall"/>.</summary>
internal sealed class RetryFilter(IServiceProvider services) : IOutgoingGrainCallFilter
{
    /// <summary>A worker decides itself when to repeat, and so does the sender of a REST request.</summary>
    private static readonly Type[] Unrepeated = [typeof(IWorkersGrain), typeof(IWatchGrain), typeof(IRestGrain)];

    /// <summary>Read at the first call, so that the Orleans client can be built before the options.</summary>
    private TimeMachineClient Client => field ??= services.GetRequiredService<TimeMachineClient>();

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        var grain = context.Request.GetInterfaceType();
        return grain.Assembly == typeof(IJobsGrain).Assembly && !Unrepeated.Contains(grain)
            ? new GrainCall(context).RunAsync(Client)
            : context.Invoke();
    }
}
