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
        using var metrics = WorkMetrics.Collect(showsRoute);
        using var meter = new Meter(JobWorker.TelemetryName);

        meter.CreateCounter<long>("probed").Add(1, new("messaging.destination.name", "payroll"), new("kind", "a"));

        var route = showsRoute ? ",messaging_destination_name=\"payroll\"" : "";
        Assert.Contains($"\nprobed_total{{kind=\"a\"{route}}} 1", metrics.Write(out _), StringComparison.Ordinal);
    }

    [Fact]
    public void A_duration_has_its_unit_in_its_name()
    {
        using var metrics = WorkMetrics.Collect(showsRoute: false);
        using var meter = new Meter(JobWorker.TelemetryName);

        meter.CreateHistogram<double>("probe.duration", "s").Record(1.5);

        Assert.Contains(
            "\nprobe_duration_seconds_sum 1.5\nprobe_duration_seconds_count 1\n",
            metrics.Write(out _),
            StringComparison.Ordinal);
    }
}
