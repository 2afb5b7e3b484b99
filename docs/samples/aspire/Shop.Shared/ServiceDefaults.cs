using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using TimeMachine.Client;

namespace Shop.Shared;

public static class ServiceDefaults
{
    /// <summary>Sends logs, metrics and traces to Aspire's dashboard.</summary>
    public static void AddServiceDefaults(this IHostApplicationBuilder builder)
    {
        // A unit test has no dashboard.
        if (builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is null)
        {
            return;
        }

        builder.Services.AddOpenTelemetry()
            .WithLogging(configureBuilder: null, options => options.IncludeFormattedMessage = true)
            .WithMetrics(metrics => metrics.AddMeter(JobWorker.TelemetryName))
            .WithTracing(tracing => tracing.AddSource(JobWorker.TelemetryName))
            .WithTracing(tracing => tracing.AddSource("Microsoft.AspNetCore", "Microsoft.Orleans.Application"))
            .UseOtlpExporter();
    }
}
