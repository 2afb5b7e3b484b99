using MassTransit.Context;
using MassTransit.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace TimeMachine.MassTransit;

/// <summary>Makes Time Machine DB the message scheduler of MassTransit.</summary>
public static class MessageSchedulerExtensions
{
    /// <summary>Registers <see cref="IMessageScheduler"/>, and the handler that sends due messages to the bus. The
    /// application must also call <c>AddWorker</c> for the route, or <c>MapTimeMachineWebhooks</c>.</summary>
    /// <param name="builder">The result of <c>AddTimeMachine</c>.</param>
    /// <param name="route">The id of the route that leads to this application.</param>
    /// <param name="collection">The collection of the scheduled messages.</param>
    public static TimeMachineBuilder AddMessageScheduler(
        this TimeMachineBuilder builder, string route, string collection = "masstransit")
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddLogging()
            .AddScoped<IMessageScheduler>(static services => SchedulerOf(services, scope: services, consuming: null));

        // AddHandler would warn an application that only schedules messages.
        builder.Services.AddScoped<JobHandler<StoredMessage>, StoredMessageHandler>().AddSingleton<MessageCheck>();
        return builder.AddJob(collection, route, StoredMessage.Json);
    }

    /// <summary>Lets consumers, sagas and scheduled redelivery use the scheduler.</summary>
    /// <param name="bus">The bus that is being configured.</param>
    /// <param name="services">The registration context that MassTransit passes with it.</param>
    /// <exception cref="NotSupportedException">The bus is a second bus of the application.</exception>
    public static void UseTimeMachineScheduler(this IBusFactoryConfigurator bus, IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(bus);
        if (services is IBusRegistrationContext own && own != services.GetService<IBusRegistrationContext>())
        {
            throw new NotSupportedException(
                "The scheduler serves only the bus IBus. For another bus, add a job type that publishes the message.");
        }

        bus.ConfigureSend(static send => send.UseSendExecute(ForeignCommands.Refuse));
        bus.ConfigurePublish(static publish => publish.UseExecute(ForeignCommands.Refuse));
        bus.AddPrePipeSpecification(new global::MassTransit.Configuration.DelegatePipeSpecification<ConsumeContext>(
            context => context.GetOrAddPayload<MessageSchedulerContext>(
                () => new ConsumeMessageSchedulerContext(
                    context, consuming => SchedulerOf(services, ScopeOf(consuming), consuming)))));
    }

    /// <summary>Cancels a scheduled message, and returns whether that was in time. MassTransit's own methods cancel it
    /// too, but have no result.</summary>
    /// <param name="jobs">The application's scheduler.</param>
    /// <param name="tokenId">The token of the <see cref="ScheduledMessage"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static Task<CancelOutcome> CancelMessageAsync(
        this IJobScheduler jobs, Guid tokenId, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(jobs);
        return jobs.CancelAsync<StoredMessage>(MessageJobs.IdOf(tokenId), cancellationToken);
    }

    /// <summary>Returns null outside a consumer, for example in the filter of a scheduled redelivery.</summary>
    private static IServiceProvider? ScopeOf(ConsumeContext consuming) =>
        consuming.TryGetPayload(out IServiceScope? scope) ? scope.ServiceProvider : null;

    private static MessageScheduler SchedulerOf(
        IServiceProvider services, IServiceProvider? scope, ConsumeContext? consuming)
    {
        var bus = services.GetRequiredService<IBus>();
        var collection = services.GetRequiredService<JobTypes>().Of<StoredMessage>().Collection;
        var jobs = new MessageJobs(
            bus,
            new CallerScope(services, scope, consuming),
            services.GetRequiredService<TimeMachineClient>().Jobs(collection),
            services.GetRequiredService<MessageCheck>(),
            services.GetRequiredService<ILogger<MessageJobs>>());
        return new MessageScheduler(jobs, bus.Topology);
    }
}
