using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using TimeMachine.Local;

namespace TimeMachine.Client;

/// <summary>Gives an application its own node.</summary>
public static class LocalNodeExtensions
{
    /// <summary>Runs a node as a child process, unless the settings have the <c>Urls</c> of a cluster. The node keeps
    /// one copy of the jobs, so it suits one instance with a persistent disk.</summary>
    /// <param name="builder">The result of <c>AddTimeMachine</c>.</param>
    /// <param name="directory">The directory of the jobs, absolute or relative to the content root. It is created if
    /// necessary.</param>
    /// <remarks>The section <c>TimeMachine:LocalNode</c> of the configuration has the node's settings, and its
    /// <c>Directory</c> replaces the argument. A test host gets a temporary directory, unless the test chooses one.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The application already has a local node.</exception>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static TimeMachineBuilder UseLocalNode(this TimeMachineBuilder builder, string directory)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(directory);
        var services = builder.Services;
        if (services.Any(static service => service.ServiceType == typeof(LocalNodeService)))
        {
            throw new InvalidOperationException("UseLocalNode was called twice. An application has one node.");
        }

        // Native AOT does not know the caller.
        var caller = RuntimeFeature.IsDynamicCodeSupported ? Assembly.GetCallingAssembly() : null;
        services.AddSingleton(static provider =>
            new LocalNodeOffer(() => provider.GetRequiredService<LocalNodeService>().StartIfInUse()));
        services.AddSingleton(provider => new LocalNodeService(new(directory, caller, provider), provider));
        services.AddSingleton<IHostedService>(static provider => provider.GetRequiredService<LocalNodeService>());
        services.AddOptions<TimeMachineOptions>().PostConfigure<IServiceProvider>(ChooseNode);
        services.AddOptions<HealthCheckServiceOptions>().Configure<LocalNodeService>(AddHealthCheck);
        return builder;
    }

    private static void ChooseNode(TimeMachineOptions options, IServiceProvider services)
    {
        // An application that sets its options in code has not read this section.
        var configuration = services.GetService<IConfiguration>();
        var section = configuration?.GetSection(TimeMachineOptions.Section);
        if (options.Urls.Count == 0 && section is not null && NamesCluster(section))
        {
            options.Read(section);
        }

        if (services.GetService<SteppedWorkers>() is not null)
        {
            return;
        }

        var isTest = services.GetRequiredService<HostPurpose>().IsTest;
        if (isTest && DeveloperSettings.HasOnlyInheritedUrls(options, configuration))
        {
            options.ForgetCluster();
        }
        else if (options.Urls.Count > 0)
        {
            return;
        }
        else if (options.BearerToken is not null || !string.IsNullOrWhiteSpace(section?[nameof(options.ApiKey)]))
        {
            // Jobs that are meant for a cluster must not end up on the disk of a container.
            throw new InvalidOperationException(
                "The settings of Time Machine DB have an ApiKey, but no Urls. Add the addresses of the cluster, or "
                + "remove the key to use the local node.");
        }

        var node = services.GetRequiredService<LocalNodeService>();
        if (options.TokenProvider is not null)
        {
            node.WarnAboutTokens();
        }

        options.Urls.Add(LocalNodeHandler.Url);
        options.Handler = node.Handler;
        options.Gate = node.Gate;
        options.Gather ??= true;
        options.Proxy = null;
        options.TokenProvider = null;
    }

    /// <summary>An empty value of <c>Urls</c> names no cluster.</summary>
    private static bool NamesCluster(IConfiguration section)
    {
        var configured = new TimeMachineOptions();
        configured.Read(section);
        return configured.Urls.Count > 0;
    }

    private static void AddHealthCheck(HealthCheckServiceOptions options, LocalNodeService node)
    {
        if (node.IsInUse)
        {
            options.Registrations.Add(new HealthCheckRegistration(
                LocalNodeHealth.Name, _ => node.CreateHealthCheck(), failureStatus: null, tags: null));
        }
    }
}
