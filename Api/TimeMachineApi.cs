using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Net.Http.Headers;
using TimeMachine.Api.Access;
using TimeMachine.Api.Access.Tokens;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Documents;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Endpoints.Activities;
using TimeMachine.Api.Endpoints.Applications;
using TimeMachine.Api.Endpoints.Backups;
using TimeMachine.Api.Endpoints.Bulk;
using TimeMachine.Api.Endpoints.Cluster;
using TimeMachine.Api.Endpoints.Databases;
using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Endpoints.Health;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Endpoints.Keys;
using TimeMachine.Api.Endpoints.Lanes;
using TimeMachine.Api.Endpoints.Links;
using TimeMachine.Api.Endpoints.Recovery;
using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Api.Endpoints.Schedules;
using TimeMachine.Api.Endpoints.Search;
using TimeMachine.Api.Endpoints.Workers;
using TimeMachine.Api.Hosting;
using TimeMachine.Api.Http;

namespace TimeMachine.Api;

/// <summary>The REST interface, for a web application that has an <see cref="IGrainFactory"/>.</summary>
public static partial class TimeMachineApi
{
    /// <summary>Makes Kestrel refuse header lines that end with LF alone.</summary>
    private const string StrictLines = "Microsoft.AspNetCore.Server.Kestrel.DisableHttp1LineFeedTerminators";

    /// <summary>Adds the services of the REST interface. The application must provide an <see cref="IGrainFactory"/>,
    /// and may provide its own <see cref="IReadiness"/> and <see cref="IKeySource"/>.</summary>
    /// <remarks><see cref="ApiOptions.FindProblem"/> checks the settings against the listen addresses.</remarks>
    /// <exception cref="ArgumentException">A setting is out of its range.</exception>
    public static IServiceCollection AddTimeMachineApi(this IServiceCollection services, ApiOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(options);
        if (options.FindOwnProblem() is { } problem)
        {
            throw new ArgumentException(problem, nameof(options));
        }

        AppContext.SetSwitch(StrictLines, isEnabled: true);
        services.AddConnectionLimits(options);
        services.Configure<KestrelServerOptions>(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.RequestHeaderEncodingSelector = static name =>
                name.Equals(HeaderNames.ContentLength, StringComparison.OrdinalIgnoreCase) ? DigitsOnly.Instance : null;
            kestrel.Limits.MaxRequestLineSize = ConnectionMemory.RequestLineBytesMax;
            kestrel.Limits.MaxRequestHeadersTotalSize = ConnectionMemory.HeaderBytesMax;
        });
        services.AddRouting();
        services.AddLogging();
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<IReadiness, ClusterReadiness>();
        services.TryAddSingleton<IJobCalls, GrainJobCalls>();
        services.TryAddSingleton(GrainJobChanges.For);
        services.TryAddSingleton<IWorkerCalls, GrainWorkerCalls>();
        AddAccessCheck(services, options);
        services.TryAddSingleton<AuditLog>();
        services.TryAddSingleton(provider =>
        {
            var rest = provider.GetRequiredService<ConnectionGate>();
            var gateway = provider.GetKeyedService<ConnectionGate>(ConnectionGate.Gateway);
            return new BodyBudget(options.BodiesBytesMax, () => rest.Bytes + (gateway?.Bytes ?? 0));
        });
        services.TryAddSingleton(new ApiMemoryOptions());
        services.TryAddSingleton<ResponseBudget>();
        services.TryAddSingleton(static provider => new ApiMemory(
            provider.GetRequiredService<BodyBudget>(), provider.GetRequiredService<ResponseBudget>()));
        services.AddHostedService<BodyLimits>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, FramingGuard>());
        services.TryAddSingleton<DeclaredFields>();
        services.TryAddSingleton<OperationPipeline>();
        services.TryAddSingleton<UnmatchedRequests>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<MatcherPolicy, RawPathPolicy>());
        if (options.ServesSwagger)
        {
            services.AddDocument();
        }

        return services;
    }

    /// <summary>Makes <c>/metrics</c> show names only to a client with a key. It needs an <see cref="IKeySource"/>.
    /// </summary>
    /// <param name="services">The services of a node.</param>
    /// <param name="options">The keys and issuers.</param>
    /// <param name="secret">A text that all nodes of the cluster know, and no client.</param>
    public static void HideMetricNames(this IServiceCollection services, ApiOptions options, string secret)
    {
        ArgumentNullException.ThrowIfNull(options);
        AddAccessCheck(services, options);
        services.AddSingleton(provider => new MetricNames(
            provider.GetRequiredService<AccessCheck>(), System.Text.Encoding.UTF8.GetBytes(secret)));
    }

    /// <summary>Maps each operation as a named endpoint, Swagger to /swagger, the console to /console, and an error
    /// response to all paths that have no other endpoint.</summary>
    /// <returns>The operations, for conventions such as rate limits, authorization policies and filters.</returns>
    public static IEndpointConventionBuilder MapTimeMachine(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        var api = endpoints.MapGroup("");
        Create<JobEndpoints>().Map(api.MapGroup("").WithTags("Jobs"));
        Create<LaneEndpoints>().Map(api.MapGroup("").WithTags("Jobs"));
        Create<SearchEndpoints>().Map(api.MapGroup("").WithTags("Search"));
        Create<BulkEndpoints>().Map(api.MapGroup("").WithTags("Bulk operations"));
        Create<ScheduleEndpoints>().Map(api.MapGroup("").WithTags("Schedules"));
        Create<RouteEndpoints>().Map(api.MapGroup("").WithTags("Routes"));
        Create<ApplicationEndpoints>().Map(api.MapGroup("").WithTags("Applications"));
        Create<WorkerEndpoints>().Map(api.MapGroup("").WithTags("Workers"));
        Create<WatchEndpoints>().Map(api.MapGroup("").WithTags("Workers"));
        Create<ActivityEndpoints>().Map(api.MapGroup("").WithTags("Activity"));
        Create<EventEndpoints>().Map(api.MapGroup("").WithTags("Activity"));
        Create<WorkerListEndpoints>().Map(api.MapGroup("").WithTags("Activity"));
        Create<LinkEndpoints>().Map(api.MapGroup("").WithTags("Activity"));
        Create<DatabaseEndpoints>().Map(api.MapGroup("").WithTags("Databases"));
        Create<KeyEndpoints>().Map(api.MapGroup("").WithTags("Keys"));
        Create<SignInEndpoints>().Map(api.MapGroup("").WithTags("Keys"));
        Create<ClusterEndpoints>().Map(api.MapGroup("").WithTags("Cluster"));
        Create<MaintenanceEndpoints>().Map(api.MapGroup("").WithTags("Cluster"));
        Create<RecoveryEndpoints>().Map(api.MapGroup("").WithTags("Cluster"));
        Create<BackupEndpoints>().Map(api.MapGroup("").WithTags("Cluster"));
        Create<HealthEndpoints>().Map(api.MapGroup("").WithTags("Health"));
        ((IEndpointConventionBuilder)api).Finally(services.GetRequiredService<OperationPipeline>().Apply);

        if (services.GetRequiredService<ApiOptions>().ServesSwagger)
        {
            endpoints.MapDocument();
        }

        var unmatched = services.GetRequiredService<UnmatchedRequests>();
        RequestDelegate errorPage = http => ErrorPage.WriteAsync(http, unmatched.RefuseAsync);
        endpoints.MapMethods(ErrorPage.PathPrefix + "{code}", [HttpMethods.Get, HttpMethods.Head], errorPage);
        var issuers = services.GetRequiredService<IssuerSet>();
        RequestDelegate console = http => ConsoleFiles.WriteAsync(http, issuers.Addresses, unmatched.RefuseAsync);
        endpoints.MapMethods(ConsoleFiles.Pattern, [HttpMethods.Get, HttpMethods.Head], console);
        endpoints.Map("/{**path}", unmatched.RefuseAsync).WithMetadata(unmatched);
        return api;

        // Handlers get their services by constructor: a service parameter would create a scope for each request.
        T Create<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>() =>
            ActivatorUtilities.CreateInstance<T>(services);
    }

    /// <summary>Builds the JSON contracts of the usual first requests, which would otherwise wait for that.</summary>
    public static void PrepareJson()
    {
        Type[] bodies =
        [
            typeof(HealthResponse), typeof(CountResponse), typeof(RouteSpecRequest), typeof(RouteChangeResponse),
            typeof(RouteResponse), typeof(ScheduleSpecRequest), typeof(ScheduleResponse), typeof(JobSpecRequest),
            typeof(JobChangeResponse),
        ];
        ApiJson.Strict.MakeReadOnly();
        Array.ForEach(bodies, static body => ApiJson.Strict.GetTypeInfo(body));
    }

    private static void AddAccessCheck(IServiceCollection services, ApiOptions options)
    {
        services.TryAddSingleton(options);
        services.TryAddSingleton<WrongKeys>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, ProxyTrust>());
        services.TryAddSingleton<RefusalLog>();
        services.TryAddSingleton<ApiMeter>();
        services.TryAddSingleton<AccessCheck>();
        services.TryAddSingleton<IKeySource, ClusterKeys>();
        services.TryAddSingleton<KeyRing>();
        services.TryAddSingleton<IssuerSet>();
        services.TryAddSingleton<TokenCheck>();
        services.TryAddSingleton<Credentials>();
        if (options.EnabledIssuers.Any())
        {
            services.AddHostedService(static provider => provider.GetRequiredService<IssuerSet>());
        }
    }
}
