using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Adds <see cref="IJobScheduler"/> and <see cref="TimeMachineClient"/> to an application.</summary>
/// <remarks>Invalid settings stop the application's start. An unreachable cluster does not.</remarks>
public static class TimeMachineServices
{
    /// <summary>Adds the client with settings from the section <c>TimeMachine</c> of the application's configuration.
    /// </summary>
    public static TimeMachineBuilder AddTimeMachine(this IServiceCollection services)
    {
        services.AddOptions<TimeMachineOptions>().Configure<IServiceProvider>(static (options, provider) =>
        {
            if (provider.GetService<IConfiguration>() is { } configuration)
            {
                options.Read(configuration.GetSection(TimeMachineOptions.Section));
            }
        });
        return services.AddTimeMachine(static _ => { });
    }

    /// <summary>Adds the client with settings from code. Unless it sets them, <c>RunsJobs</c>, <c>HandlersMax</c> and
    /// <c>Application</c> still come from the section <c>TimeMachine</c> of the configuration.</summary>
    public static TimeMachineBuilder AddTimeMachine(
        this IServiceCollection services, Action<TimeMachineOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IConfigureOptions<TimeMachineOptions>, OfInstance>());
        services.AddOptions<TimeMachineOptions>()
            .Configure<HostPurpose>((options, purpose) => DeveloperSettings.Apply(configure, options, purpose))
            .ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<TimeMachineOptions>, Validator>());
        AddStart(services);
        services.TryAddSingleton(static provider =>
            new TimeMachineClient(
                provider.GetRequiredService<IOptions<TimeMachineOptions>>().Value,
                provider.GetService<ILogger<TimeMachineClient>>())
            {
                SupplyRoutes = provider.GetServices<Declaration>().Any()
                    ? (refusal, token) => provider.GetRequiredService<Declarations>().SupplyRoutesAsync(refusal, token)
                    : null,
            });
        services.TryAddSingleton(static provider =>
            new JobTypes(provider.GetServices<JobType>().Select(type => type.BindTo(provider))));

        // Singletons can use a transient scheduler too, and its middleware comes from the scope of its user.
        services.TryAddTransient<JobSpecFactory>();
        services.TryAddTransient<IJobScheduler, JobScheduler>();
        return new TimeMachineBuilder(services).WithDeclarations();
    }

    /// <summary>Adds the client with settings from a section of the configuration: <c>Urls</c>, <c>ApiKey</c>,
    /// <c>Database</c>, <c>WebhookSecrets</c>, <c>ReportExceptions</c>, <c>Gather</c>, <c>Proxy</c>, <c>RunsJobs</c>,
    /// <c>RetryFor</c> and <c>TryTimeout</c>.</summary>
    public static TimeMachineBuilder AddTimeMachine(this IServiceCollection services, IConfiguration section)
    {
        ArgumentNullException.ThrowIfNull(section);
        return services.AddTimeMachine(options => options.Read(section));
    }

    private static void AddStart(IServiceCollection services)
    {
        if (services.Any(static service => service.ServiceType == typeof(HostPurpose)))
        {
            return;
        }

        var isOfFactory = TestFactory.IsCaller();
        services.AddSingleton(_ => new HostPurpose(services, isOfFactory));
        services.AddSingleton<ApplicationStart>().AddSingleton<RunningJobs>().AddSingleton<StrandedJobs>();
        services.AddHostedService(BeginStart);
        services.AddHostedService(static provider => provider.GetRequiredService<StrandedJobs>());
        services.AddHostedService<DeadJobs>();
        services.AddSingleton<IPostConfigureOptions<TimeMachineOptions>, SettingsByPurpose>();
        JobsFirstHost.AddTo(services);
    }

    /// <summary>A host creates all its services before it starts one, and so builds the contracts of all job types. A
    /// local node starts meanwhile.</summary>
    private static ApplicationStart BeginStart(IServiceProvider provider)
    {
        if (provider.GetRequiredService<HostPurpose>().IsToRun)
        {
            provider.GetService<LocalNodeOffer>()?.StartIfInUse();
        }

        return provider.GetRequiredService<ApplicationStart>();
    }

    private sealed class OfInstance(IConfiguration? configuration = null) : IConfigureOptions<TimeMachineOptions>
    {
        public void Configure(TimeMachineOptions options)
        {
            if (configuration is not null)
            {
                options.ReadOfInstance(configuration.GetSection(TimeMachineOptions.Section));
            }
        }
    }

    private sealed class Validator : IValidateOptions<TimeMachineOptions>
    {
        public ValidateOptionsResult Validate(string? name, TimeMachineOptions options) =>
            options.FindProblem() is { } problem
                ? ValidateOptionsResult.Fail($"The settings of Time Machine DB are invalid. {problem}")
                : ValidateOptionsResult.Success;
    }
}
