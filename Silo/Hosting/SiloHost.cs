using System.Net;
using Microsoft.Extensions.Logging.Console;
using Orleans.Serialization;
using TimeMachine.Api;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Hosting;
using TimeMachine.Api.Logging;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Children;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Monitoring;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Builds a node's single host: Orleans, the node itself, and the HTTP endpoints.</summary>
internal static class SiloHost
{
    // The node is closed before its host stops, so this time is for Orleans.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(40);

    /// <summary>
    /// Builds the host from validated settings, without ASP.NET's default files and variables. The SQL schema must
    /// exist. <paramref name="cannotStart"/> is called if the node cannot open its disk, and must end the process.
    /// </summary>
    /// <exception cref="BadSettingsException">A file that the settings name is invalid.</exception>
    public static WebApplication Build(
        SiloSettings settings, SqlEntry entry, Action<NodeStartProblem, string> cannotStart, TimeProvider time)
    {
        var (sql, secret, generation) = entry;
        var directory = settings.Node.DataDirectory;
        var copy = ClusterCopy.IsUsed(directory) ? ClusterCopy.Read(directory) : null;
        var builder = CreateBuilder(settings);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = StopMax);
        if (settings.Use != NodeUse.Cluster)
        {
            builder.Services.AddSingleton<IHostLifetime, ChildLifetime>();
        }

        AddLogging(builder.Logging, settings.Console);
        PortHandover.AddTo(builder.Services);
        LocalSocket.AddTo(builder.Services, settings);
        builder.Services.AddHostedService<CertificateWatch>();
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<MetricsEndpoint>();
        Telemetry.Add(builder, settings);
        builder.Services.AddSingleton<ILocalSiloDetails>(new LocalSilo(settings, generation));
        SteadyClock.AddTo(builder.Services);
        builder.Host.UseOrleans(silo =>
        {
            var links = OrleansSetup.Add(silo, settings, sql, secret);
            silo.AddTimeMachineNode(settings.NodeOptions with
            {
                Use = settings.Use,
                AreSchedulesHeld = settings.AreSchedulesHeld,
                RestAddress = settings.Api.Enabled ? settings.RestUrl : "",
                Links = settings.Listen.UsesLinks ? links : null,
                ClusterIdentity = secret.Identity,
                CallToken = secret.CallToken,
                AuditCategory = ApiOptions.AuditCategory,
                RouteKeys = secret.RouteKeys,
                Memory = settings.Memory,
                CannotStart = cannotStart,
                PlanOnDisk = copy?.Plan,
                HostRunsSteps = true,
                HasDescriptorForFile = FreeDescriptors.AllowFile,
                HasDescriptorForWebhook = FreeDescriptors.AllowWebhook,
            });
        });
        builder.Services.Configure<ExceptionSerializationOptions>(AllowExceptions);
        builder.Services.AddSingleton(time);
        SqlRepairLoop.AddTo(builder.Services, settings, sql, secret);
        StartObstacles.AddTo(builder.Services, settings);
        ClusterCopyKeeper.AddTo(builder.Services, directory, secret, copy);
        builder.Services.AddSingleton(new RestTraffic(TimeProvider.System));
        AddEndpointServices(builder.Services, settings);
        if (IsReachedByOthers(settings) && !settings.Api.AllowAnonymous)
        {
            builder.Services.HideMetricNames(settings.Api, secret.Identity);
        }

        DescriptorReserve.AddTo(builder.Services);
        var app = builder.Build();
        MapEndpoints(app, settings);
        return app;
    }

    /// <summary>Begins a host that listens on the HTTP port. The settings must have IP addresses.</summary>
    /// <exception cref="BadSettingsException">The certificate of the port is invalid.</exception>
    public static WebApplicationBuilder CreateBuilder(SiloSettings settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "TimeMachine" });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddConnectionLimits(settings.Api);
        var https = NodeTls.AddHttps(builder.Services, settings.Api);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(
                IPAddress.Parse(settings.Listen.Address),
                settings.Listen.RestPort,
                port => _ = https is null ? port : port.UseHttps(options => options.UseFiles(https)));
        });
        return builder;
    }

    public static void AddLogging(ILoggingBuilder logging, ConsoleSettings settings)
    {
        if (settings.Format == "json")
        {
            logging.AddJsonConsole(console => Stamp(console, "yyyy-MM-dd'T'HH:mm:ss.fff'Z'"));
        }
        else
        {
            logging.AddSimpleConsole(console =>
            {
                console.SingleLine = true;
                Stamp(console, "yyyy-MM-dd HH:mm:ss.fff ");
            });
        }

        logging.AddLimits();
        logging.SetMinimumLevel(LevelOf(settings.LibraryLevel));
        logging.AddFilter("TimeMachine", LevelOf(settings.Level));

        // Audit lines are logged regardless of the configured level.
        logging.AddFilter(ApiOptions.AuditCategory, LogLevel.Information);

        // The host logs each failed start with a full stack trace. SiloProcess logs the reason in one line.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);

        // At each start, the watchdog warns about a check that has not completed since the machine booted.
        logging.AddFilter("Orleans.Runtime.Watchdog", LogLevel.Error);
        if (LevelOf(settings.LibraryLevel) is >= LogLevel.Warning and var level)
        {
            // Orleans recommends the server garbage collector at each start. Its pauses would make jobs late.
            var quieter = level == LogLevel.Warning ? LogLevel.Error : level;
            logging.AddFilter("Orleans.Runtime.Silo", quieter);

            // It warns about each restart, and about each old heartbeat whenever it reads the list of members.
            logging.AddFilter("Orleans.Runtime.MembershipService.MembershipTableManager", quieter);

            // While this category is enabled, each request gets an activity and a logging scope.
            logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
        }
    }

    // Orleans sends only exceptions of known namespaces to a caller, and replaces others by an error of its serializer.
    // An outage of PostgreSQL would then look like a defect, and a defect would lose its cause.
    private static void AllowExceptions(ExceptionSerializationOptions options) =>
        options.SupportedNamespacePrefixes.UnionWith(["Npgsql", "TimeMachine"]);

    private static void Stamp(ConsoleFormatterOptions console, string format)
    {
        console.UseUtcTimestamp = true;
        console.TimestampFormat = format;
    }

    private static LogLevel LevelOf(string name) => Enum.Parse<LogLevel>(name, ignoreCase: true);

    /// <summary>The address of a client says nothing: behind a sidecar or a proxy, each one is on loopback.</summary>
    internal static bool IsReachedByOthers(SiloSettings settings) =>
        !IPAddress.IsLoopback(IPAddress.Parse(settings.Listen.Address)) || settings.Api.Proxies.Count > 0;

    /// <summary>Orleans clients use the REST operations even if the HTTP port does not serve them.</summary>
    private static void AddEndpointServices(IServiceCollection services, SiloSettings settings)
    {
        settings.Api.BodiesMibMax = (int)(settings.Memory.BytesOf(MemoryPart.Bodies) >> 20);
        var responseBytes = settings.Memory.BytesOf(MemoryPart.Responses);
        services.AddSingleton(new ApiMemoryOptions { ResponseBytesMax = responseBytes });
        RestEndpoints.AddServices(services, settings.Api);
        if (!settings.Api.Enabled)
        {
            HealthEndpoints.AddServices(services);
        }
    }

    private static void MapEndpoints(WebApplication app, SiloSettings settings)
    {
        var traffic = app.Services.GetRequiredService<RestTraffic>();
        app.Use((HttpContext http, RequestDelegate next) =>
        {
            traffic.Note(http.Request.Path);
            return next(http);
        });
        app.Services.GetRequiredService<MetricsEndpoint>().Map(app);
        var used = app.Services.GetRequiredService<ApiMemory>();
        var gauges = app.Services.GetRequiredService<MemoryGauges>();
        gauges.Observe(MemoryPart.Bodies, () => used.BodyBytes);
        gauges.Observe(MemoryPart.Responses, () => used.ResponseBytes);
        if (settings.Api.Enabled)
        {
            RestEndpoints.Map(app);
        }
        else
        {
            HealthEndpoints.Map(app);
        }
    }
}
