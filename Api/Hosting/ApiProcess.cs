using System.Data.Common;
using Microsoft.Extensions.Configuration.Json;
using Microsoft.Extensions.Configuration.Memory;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Logging;
using TimeMachine.Api.Tls;

namespace TimeMachine.Api.Hosting;

/// <summary>The REST interface as a separate, stateless process: an Orleans client of the cluster.</summary>
internal static class ApiProcess
{
    public const int Stopped = 0;

    /// <summary>The exit status after a failure. A restart may help.</summary>
    public const int Failed = 1;

    /// <summary>The exit status for invalid settings. A restart does not help.</summary>
    public const int BadConfiguration = 2;

    public const string DefaultAddress = "http://127.0.0.1:8000";

    public const string DefaultSecureAddress = "https://127.0.0.1:8000";

    /// <summary>Names the settings file if the command line does not.</summary>
    public const string FileVariable = "TIMEMACHINE_CONFIG";

    /// <summary>Builds the application from <c>--config FILE</c> and <c>--Section:Key=value</c> arguments. Returns null
    /// and a message if a setting is invalid.</summary>
    public static WebApplication? TryBuild(string[] args, out string? problem)
    {
        try
        {
            var builder = WebApplication.CreateBuilder(args);
            AddDefaults(builder.Configuration, args);
            var api = new ApiOptions();
            builder.Configuration.GetSection(ApiOptions.Section)
                .Bind(api, binding => binding.ErrorOnUnknownConfiguration = true);
            var cluster = new ClusterClientOptions(builder.Configuration);
            var addresses = ListenAddresses.Of(
                builder.Configuration, api.HasCertificate() ? DefaultSecureAddress : DefaultAddress);
            problem = api.FindProblem(addresses) ?? cluster.FindProblem() ?? api.FindMissingKey();
            return problem is null ? Build(builder, api, cluster, addresses) : null;
        }
        // A file cannot be read, or a value has the wrong type.
        catch (Exception found) when (found is IOException or InvalidDataException or InvalidOperationException
            or FormatException or UnauthorizedAccessException)
        {
            problem = found.Message;
            return null;
        }
    }

    /// <summary>Runs until the process is stopped, and returns the exit status.</summary>
    public static async Task<int> RunAsync(WebApplication app)
    {
        var stopping = app.Lifetime.ApplicationStopping;
        var status = Stopped;

        // The host has logged the error.
        ServiceFailures.Watch(app.Services, _ => status = Failed);
        try
        {
            await app.RunAsync();
        }
        catch (Exception error) when (
            stopping.IsCancellationRequested && error is OperationCanceledException or OrleansException or DbException)
        {
            // The process was stopped while it searched for the cluster. During a try, Orleans throws the try's error.
            return status;
        }
        catch (Exception) when (status == Failed)
        {
            // The host throws the error of a failed service again when it has stopped.
            return Failed;
        }
        catch (AggregateException error) when (error.InnerExceptions.OfType<IOException>().Any())
        {
            // The server cannot listen. The host has logged the reason.
            return Failed;
        }

        return status;
    }

    /// <summary>Adds the sources with the lowest priority: log levels, the cluster's file, a node's variables.
    /// </summary>
    private static void AddDefaults(ConfigurationManager configuration, string[] args)
    {
        configuration.Sources.Insert(0, new MemoryConfigurationSource
        {
            InitialData = NodeVariables.Read(Environment.GetEnvironmentVariables()),
        });
        AddFile(configuration, args);
        configuration.Sources.Insert(0, new MemoryConfigurationSource
        {
            InitialData = new Dictionary<string, string?>
            {
                ["Logging:LogLevel:Microsoft"] = "Warning",
                ["Logging:LogLevel:Microsoft.Hosting.Lifetime"] = "Information",
                ["Logging:LogLevel:Orleans"] = "Warning",
                // It logs each failed connection with a stack trace. ClusterSearch logs a shorter line.
                ["Logging:LogLevel:Orleans.Runtime.Messaging.ConnectionManager"] = "Error",
            },
        });
    }

    private static void AddFile(ConfigurationManager configuration, string[] args)
    {
        var named = new ConfigurationBuilder().AddCommandLine(args).Build()["config"];
        if ((named ?? Environment.GetEnvironmentVariable(FileVariable)) is not { Length: > 0 } path)
        {
            return;
        }

        var source = new JsonConfigurationSource { Path = Path.GetFullPath(path), Optional = false };
        source.ResolveFileProvider();
        configuration.Sources.Insert(0, source);
    }

    private static WebApplication Build(
        WebApplicationBuilder builder, ApiOptions api, ClusterClientOptions cluster, IReadOnlyList<string> addresses)
    {
        if (addresses is [DefaultAddress or DefaultSecureAddress])
        {
            builder.WebHost.UseUrls(addresses[0]);
        }

        if (api.HasCertificate())
        {
            var files = TlsFiles.Load(api);
            builder.Services.AddSingleton(files);
            builder.WebHost.ConfigureKestrel(
                kestrel => kestrel.ConfigureHttpsDefaults(https => https.UseFiles(files)));
        }

        // The process responds to probes while it searches for the cluster.
        builder.Services.Configure<HostOptions>(host => host.ServicesStartConcurrently = true);
        EndingServer.Wrap(builder.Services);
        builder.Logging.AddLimits();
        builder.Services.AddSingleton<MetricsEndpoint>();
        builder.Services.AddHostedService<CertificateWatch>();
        builder.Services.AddTimeMachineApi(api);
        builder.UseOrleansClient(cluster.Apply);
        SteadyClock.AddTo(builder.Services);
        DescriptorReserve.AddTo(builder.Services);
        var app = builder.Build();
        app.MapTimeMachine();
        app.Services.GetRequiredService<MetricsEndpoint>().Map(app);
        PlainHttp.WarnIfOpen(app.Logger, api, addresses);
        return app;
    }
}
