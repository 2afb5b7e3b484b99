using TimeMachine.Api.Metrics;

namespace TimeMachine.Cli.Work;

/// <summary>The metrics of the worker, under the names that OpenTelemetry's exporters give them.</summary>
internal static class WorkMetrics
{
    private const string RouteTag = "messaging.destination.name";

    public static MetricsText Collect(bool showsRoute)
    {
        var naming = new MetricNaming(
            static instrument => instrument.Unit == "s" ? $"{instrument.Name}_seconds" : instrument.Name,
            HiddenTags: showsRoute ? [] : [RouteTag]);
        return new MetricsText(naming, static instrument => instrument.Meter.Name == JobWorker.TelemetryName);
    }
}
