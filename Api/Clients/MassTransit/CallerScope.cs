using System.Runtime.CompilerServices;
using MassTransit.DependencyInjection;
using MassTransit.Middleware;
using MassTransit.Middleware.InMemoryOutbox;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.MassTransit;

/// <summary>The scope and the consumed message from which the scheduler is called.</summary>
/// <param name="services">The application's services.</param>
/// <param name="scope">The caller's scope; null if it has none, as in the filter of a scheduled redelivery.</param>
/// <param name="consumed">The context for which MassTransit has created the scheduler; null for a service.</param>
internal sealed class CallerScope(IServiceProvider services, IServiceProvider? scope, ConsumeContext? consumed)
{
    /// <summary>With <c>ConcurrentMessageDelivery</c>, a cancel could otherwise overtake its message.</summary>
    private static readonly ConditionalWeakTable<OutboxContext, SemaphoreSlim> Turns = [];

    private readonly IScopedConsumeContextProvider? _contexts = scope?.GetService<IScopedConsumeContextProvider>();

    public IServiceProvider? Services => scope;

    /// <summary>One scope can span several tries, and each try has its own outbox. So it is read for each call.
    /// </summary>
    public ConsumeContext? Consuming => _contexts is { HasContext: true } ? _contexts.GetContext() : consumed;

    /// <summary>Builds a job in the caller's scope, or else in a new one, because a middleware may be scoped.</summary>
    public async Task<JobSpec> CreateJobAsync(StoredMessage message, NewJobOptions options)
    {
        if (scope is not null)
        {
            return scope.GetRequiredService<JobSpecFactory>().Create(message, options);
        }

        var own = services.CreateAsyncScope();
        await using (own.ConfigureAwait(false))
        {
            return own.ServiceProvider.GetRequiredService<JobSpecFactory>().Create(message, options);
        }
    }

    /// <summary>Makes a change now, or when the consumer has succeeded if it has an in-memory outbox. The caller's
    /// scope may have ended by then.</summary>
    /// <exception cref="NotSupportedException">The caller's messages belong to a transaction.</exception>
    public Task ChangeAsync(Func<Task> change)
    {
        var consuming = Consuming;
        if (consuming?.HasPayloadType(typeof(OutboxConsumeContext)) ?? HasTransactionalBus())
        {
            throw new NotSupportedException(
                "A scheduled message cannot be a part of MassTransit's transactional outbox or transactional bus, so "
                + "it would outlive a rollback. Schedule a job type that publishes the message, with the outbox of "
                + "TimeMachine.EntityFrameworkCore. Or schedule it in a consumer that has only UseInMemoryOutbox.");
        }

        return consuming is not null && consuming.TryGetPayload(out OutboxContext? outbox)
            ? outbox.Add(() => ChangeInTurnAsync(Turns.GetValue(outbox, static _ => new(1)), change))
            : change();
    }

    private static async Task ChangeInTurnAsync(SemaphoreSlim turn, Func<Task> change)
    {
        await turn.WaitAsync().ConfigureAwait(false);
        try
        {
            await change().ConfigureAwait(false);
        }
        finally
        {
            turn.Release();
        }
    }

    private bool HasTransactionalBus() => scope?.GetService<IScopedBusContextProvider<IBus>>()
        is TransactionalScopedBusContextProvider<IBus> or { Context: OutboxSendContext };
}
