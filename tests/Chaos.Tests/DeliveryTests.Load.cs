using System.Diagnostics;
using System.Text.Json.Nodes;
using TimeMachine.Benchmarks.Load;

namespace TimeMachine.Chaos.Tests;

/// <content>The short form of the load benchmark. It judges counts per job, which a slow machine does not raise.
/// </content>
public sealed partial class DeliveryTests
{
    [Fact]
    public async Task Under_load_jobs_share_syncs_and_the_benchmark_reports_it()
    {
        await WaitForLinksAsync();
        var options = new LoadOptions
        {
            Workloads = ["create", "triggers-500", "schedules-second"],
            Jobs = 100,
            Cluster = [.. nodes.Cluster.Nodes.Select(static node => new Uri(node.RestUrl))],
            Rounds = 1,
            Seconds = 2,
            WarmUpSeconds = 0,
            OutputDirectory = Path.Combine(nodes.Options.Directory, "load"),
        };
        using var output = new StringWriter();

        await LoadBenchmark.RunAsync(options, output);

        // Without batching, a create needs three syncs and a trigger six. The limits leave room for elections.
        var path = Path.Combine(options.OutputDirectory, "results.json");
        var results = JsonNode.Parse(await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken))!;
        var (creates, triggers) = (results["workloads"]![0]!, results["workloads"]![1]!);
        Assert.True(SyncsOf(creates) is > 0 and < 2, output.ToString());
        Assert.True(SyncsOf(triggers) < 3, output.ToString());
        Assert.Empty(triggers["problems"]!.AsArray());
        Assert.Empty(results["workloads"]![2]!["problems"]!.AsArray());
        var plot = System.Xml.Linq.XElement.Load(Path.Combine(options.OutputDirectory, "lateness.svg"));
        Assert.Contains("triggers-500", plot.Value);
        Assert.Contains("schedules-second", plot.Value);
    }

    private static double SyncsOf(JsonNode workload) => (double)workload["figures"]!.AsArray()
        .Single(static figure => (string?)figure!["name"] == "syncs per job")!["median"]!;

    private async Task WaitForLinksAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var watch = Stopwatch.StartNew();
        await nodes.Cluster.WaitReadyAsync();
        foreach (var node in nodes.Cluster.Nodes)
        {
            while ((await node.ReadAsync("/metrics"))?.Contains("_unlinked_peers 0\n") != true)
            {
                Assert.True(watch.Elapsed < TimeSpan.FromMinutes(5), $"{node.Name} lacks a peer link");
                await timer.WaitForNextTickAsync();
            }
        }
    }
}
