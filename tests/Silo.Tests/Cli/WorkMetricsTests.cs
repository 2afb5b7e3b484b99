using System.Diagnostics.Metrics;
using TimeMachine.Cli.Work;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>The metrics of <c>tm work</c>.</summary>
public sealed class WorkMetricsTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_route_can_be_left_out(bool showsRoute)
    {
        using var metrics = new WorkMetrics(showsRoute);
        using var meter = new Meter(JobWorker.TelemetryName);

        meter.CreateCounter<long>("probed").Add(1, new("messaging.destination.name", "payroll"), new("kind", "a"));

        var route = showsRoute ? "messaging_destination_name=\"payroll\"," : "";
        Assert.Contains($"probed_total{{{route}kind=\"a\"}} 1", metrics.Write(), StringComparison.Ordinal);
    }
}
