using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.MassTransit;

/// <summary>Provides a scheduler from a service scope, because its middleware may be scoped.</summary>
/// <param name="ofCaller">The scheduler of the caller's scope; null if each call needs a new scope.</param>
/// <param name="services">Creates those scopes.</param>
internal sealed class ScopedJobs(IJobScheduler? ofCaller, IServiceProvider services)
{
    public async Task<T> UseAsync<T>(Func<IJobScheduler, Task<T>> call)
    {
        if (ofCaller is not null)
        {
            return await call(ofCaller).ConfigureAwait(false);
        }

        var scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            return await call(scope.ServiceProvider.GetRequiredService<IJobScheduler>()).ConfigureAwait(false);
        }
    }
}
