using System.Collections;
using System.Diagnostics.Metrics;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Monitoring;

/// <summary>Exports metrics and traces if the standard OpenTelemetry variables name a collector.</summary>
internal static class Telemetry
{
    private const string Prefix = "OTEL_";
    private const string OwnMeter = "TimeMachine";
    private const string OrleansMeter = "Microsoft.Orleans";

    /// <summary>OpenTelemetry's default limit of series per instrument.</summary>
    private const int SeriesDefault = 2_000;

    /// <summary>The instrument with eight series for each route; others have one.</summary>
    private const string Attempts = "attempts_total";

    private static readonly OtlpSignal Metrics = new("METRICS", Environment.GetEnvironmentVariable);
    private static readonly OtlpSignal Traces = new("TRACES", Environment.GetEnvironmentVariable);

    public static bool IsTracing => Traces.IsOn;

    public static void Add(WebApplicationBuilder builder, SiloSettings settings)
    {
        if (!Metrics.IsOn && !Traces.IsOn)
        {
            return;
        }

        builder.Configuration.AddInMemoryCollection(Variables());
        builder.Services.AddSingleton<ExportLog>();

        // The variables are read last, so that they replace our names.
        var telemetry = builder.Services.AddOpenTelemetry().ConfigureResource(resource => resource
            .AddService("timemachine", serviceNamespace: settings.Cluster.Id, serviceInstanceId: settings.Node.Name)
            .AddEnvironmentVariableDetector());
        if (Metrics.IsOn)
        {
            AddOptions(builder.Services, Metrics);
            telemetry.WithMetrics(metrics => metrics
                .AddMeter(OwnMeter, OrleansMeter, "System.Runtime")
                .AddView(instrument => ViewOf(instrument, settings.Node.RouteMetricsMax))
                .AddOtlpExporter(Metrics.Name, configure: null));
        }

        if (Traces.IsOn)
        {
            AddOptions(builder.Services, Traces);
            telemetry.WithTracing(tracing => tracing
                .AddAspNetCoreInstrumentation(requests => requests.Filter = IsTraced)
                .AddSource("TimeMachine.*", BackgroundSpanFilter.OrleansSources + "*")
                .AddProcessor<BackgroundSpanFilter>()
                .AddOtlpExporter(Traces.Name, configure: null));
        }
    }

    /// <summary>Probes and scrapes arrive all the time, also at an idle node.</summary>
    private static bool IsTraced(HttpContext http) =>
        http.Request.Path.Value is not ("/livez" or "/readyz" or "/health" or "/cluster/health" or "/metrics");

    private static void AddOptions(IServiceCollection services, OtlpSignal signal) => services
        .AddOptions<OtlpExporterOptions>(signal.Name)
        .Configure<ExportLog>((options, log) => signal.Configure(options).ForEach(log.LogIgnored));

    /// <summary>
    /// Gives our metrics the names that they have in <c>/metrics</c>, so that dashboards and alert rules work with
    /// both. The limit is twice the series of all routes, because OpenTelemetry keeps those of deleted routes.
    /// </summary>
    private static MetricStreamConfiguration? ViewOf(Instrument instrument, int routesMax) =>
        instrument.Meter.Name switch
        {
            OwnMeter => new MetricStreamConfiguration
            {
                Name = "timemachine_" + instrument.Name,
                CardinalityLimit = Math.Max(SeriesDefault, 2 * routesMax * (instrument.Name == Attempts ? 8 : 1)),
            },

            // As in /metrics: these tags name the process of a peer, so each of its restarts would add series.
            OrleansMeter => new MetricStreamConfiguration { ExcludedTagKeys = ["silo", "Destination"] },
            _ => null,
        };

    private static IEnumerable<KeyValuePair<string, string?>> Variables() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(variable => KeyValuePair.Create((string)variable.Key, (string?)variable.Value))
            .Where(variable => variable.Key.StartsWith(Prefix, StringComparison.Ordinal));
}
