using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using TimeMachine.OrleansClient;

namespace TimeMachine.Client;

/// <summary>Connects an application to a cluster through its Orleans client.</summary>
public static class OrleansClientExtensions
{
    private const string Inherited =
        "This test host may have inherited the developer's gateways, so it runs no workers, and its calls are refused. "
        + "Use the test server, or set TimeMachine:RunsJobs to true in the test, for example with UseSetting.";

    /// <summary>Sends all requests of the scheduler and the workers through the application's Orleans client, with the
    /// key of <c>UseApiKey</c>. Calls of the cluster's grains, such as <c>grains.Jobs(...)</c>, get idempotency keys,
    /// and are repeated for <see cref="TimeMachineOptions.RetryFor"/>.</summary>
    /// <param name="builder">The result of <c>AddTimeMachine</c>.</param>
    /// <remarks>The start fails if the application is a silo, or has no Orleans client, or also has <c>Urls</c> or a
    /// local node.</remarks>
    public static TimeMachineBuilder UseOrleansGateways(this TimeMachineBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        if (services.Any(static service => service.ServiceType == typeof(GatewayHandler)))
        {
            return builder;
        }

        services.AddSingleton<GatewayHandler>();
        services.AddSingleton<GatewayCountChangedHandler>(
            static provider => provider.GetRequiredService<GatewayHandler>().OnGatewayCountChanged);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IOutgoingGrainCallFilter, RetryFilter>());
        services.AddOptions<TimeMachineOptions>().PostConfigure<IServiceProvider>(ChooseGateways);
        return builder;
    }

    private static void ChooseGateways(TimeMachineOptions options, IServiceProvider services)
    {
        // A test server, or a tool that only inspects the program, has taken the place of the cluster.
        var purpose = services.GetRequiredService<HostPurpose>();
        if (services.GetService<SteppedWorkers>() is not null || purpose.Inspector is not null)
        {
            return;
        }

        if (FindProblem(options, services) is { } problem)
        {
            throw new InvalidOperationException(problem);
        }

        options.ForgetCluster();
        GatewayHandler.Urls.ForEach(options.Urls.Add);
        options.Handler = services.GetRequiredService<GatewayHandler>();
        if (purpose.IsTest && !DeveloperSettings.AsksForWorkers(services.GetService<IConfiguration>()))
        {
            options.Refused = new(GatewayHandler.Urls, Inherited);
            options.RunsJobs = false;
        }
    }

    private static string? FindProblem(TimeMachineOptions options, IServiceProvider services)
    {
        var registered = services.GetRequiredService<IServiceProviderIsService>();
        if (registered.IsService(typeof(ILocalSiloDetails)))
        {
            return "A silo cannot call UseOrleansGateways, because its Orleans client belongs to its own cluster. Set "
                + "the Urls of the nodes instead, and use the package TimeMachine.Orleans.";
        }

        if (registered.IsService(typeof(LocalNodeOffer)))
        {
            return "An Orleans client cannot reach a local node. Remove either UseLocalNode or UseOrleansGateways.";
        }

        if (!registered.IsService(typeof(IClusterClient)))
        {
            return "UseOrleansGateways needs an Orleans client. Call UseOrleansClient with the gateways of the nodes.";
        }

        return options.Urls.Count > 0
            ? "The settings of Time Machine DB have Urls, but UseOrleansGateways uses none. Remove one of the two."
            : null;
    }
}
