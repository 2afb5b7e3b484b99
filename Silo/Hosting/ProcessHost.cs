using System.Net;
using Microsoft.Extensions.Logging.Console;
using TimeMachine.Api;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Hosting;
using TimeMachine.Api.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Builds the part of a node's host that is the same with and without a silo: the log, metrics and the HTTP
/// endpoints. It uses validated settings, and none of ASP.NET's default files and variables.</summary>
internal sealed class ProcessHost
{
    private readonly SiloSettings _settings;
    private readonly ClusterCopy? _copy;

    /// <exception cref="BadSettingsException">The certificate of the port is invalid.</exception>
    public ProcessHost(SiloSettings settings, Action<NodeStartProblem, string> cannotStart)
    {
        var directory = settings.Node.DataDirectory;
        _settings = settings;
        _copy = ClusterCopy.IsUsed(directory) ? ClusterCopy.Read(directory) : null;
        Builder = CreateBuilder(settings);
        AddLogging(Builder.Logging, settings.Console);
        Builder.Services.AddRoutingCore();
        Builder.Services.AddSingleton<MetricsEndpoint>();
        NodeOptions = settings.NodeOptions with
        {
            RestAddress = settings.Api.Enabled ? settings.RestUrl : "",
            SettingsFile = settings.SettingsFile,
            Memory = settings.Memory,
            CannotStart = cannotStart,
            PlanOnDisk = _copy?.Plan,
            HostRunsSteps = true,
            HasDescriptorForFile = FreeDescriptors.AllowFile,
            HasDescriptorForWebhook = FreeDescriptors.AllowWebhook,
        };
    }

    public WebApplicationBuilder Builder { get; }

    /// <summary>The node's options, without its identity and its secrets.</summary>
    public NodeServiceOptions NodeOptions { get; }

    /// <summary>Completes the host, to whose <see cref="Builder"/> a node with these options has been added.</summary>
    public WebApplication Build(NodeServiceOptions options, TimeProvider time)
    {
        var services = Builder.Services;
        services.AddSingleton(time);
        ClusterCopyKeeper.AddTo(services, options, _copy);
        services.AddSingleton(new RestTraffic(TimeProvider.System));
        AddEndpointServices(services, _settings);
        if (IsReachedByOthers(_settings) && !_settings.Api.AllowAnonymous)
        {
            services.HideMetricNames(_settings.Api, options.ClusterIdentity);
        }

        DescriptorReserve.AddTo(services);
        var app = Builder.Build();
        MapEndpoints(app, _settings);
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

    private static void Stamp(ConsoleFormatterOptions console, string format)
    {
        console.UseUtcTimestamp = true;
        console.TimestampFormat = format;
    }

    private static LogLevel LevelOf(string name) => Enum.Parse<LogLevel>(name, ignoreCase: true);

    /// <summary>The address of a client says nothing: behind a sidecar or a proxy, each one is on loopback.</summary>
    internal static bool IsReachedByOthers(SiloSettings settings) =>
        !IPAddress.IsLoopback(IPAddress.Parse(settings.Listen.Address)) || settings.Api.Proxies.Count > 0;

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
            app.MapTimeMachine();
        }
        else
        {
            HealthEndpoints.Map(app);
        }
    }
}
