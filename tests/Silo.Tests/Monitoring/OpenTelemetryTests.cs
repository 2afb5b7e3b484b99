using System.Text;
using TimeMachine.Cli.Local;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Monitoring;

/// <summary>A node sends its metrics to an OpenTelemetry collector.</summary>
public sealed class OpenTelemetryTests
{
    [Fact]
    public async Task The_metrics_reach_a_collector_under_the_names_of_the_dashboard()
    {
        var received = new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var collector = await Recipient.StartAsync(port: 0, async http =>
        {
            using var body = new MemoryStream();
            await http.Request.Body.CopyToAsync(body, http.RequestAborted);
            if (http.Request.Path == "/v1/metrics" && Contains(body.ToArray(), "timemachine_request_seconds"))
            {
                received.TrySetResult(body.ToArray());
            }
        });
        using var place = new NodePlace();
        using var probe = new NodeProbe(place.Url);
        using var node = new ChildProcess(
            "dotnet",
            [Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll"), .. place.Args()],
            new Dictionary<string, string>
            {
                ["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector.Url.Replace("/hook", "", StringComparison.Ordinal),
                ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "200",
            });

        await probe.WaitForAsync("/readyz", () => node.HasEnded);
        var metrics = await received.Task.WaitAsync(TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken);

        Assert.True(Contains(metrics, "timemachine_oldest_due_unsent_seconds"));
        // The first bound of the histogram: the default of OpenTelemetry is for milliseconds.
        Assert.True(metrics.AsSpan().IndexOf(BitConverter.GetBytes(0.000_25)) >= 0);
    }

    private static bool Contains(byte[] body, string text) => body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;
}
