using System.Globalization;
using System.Text.Json.Nodes;

namespace TimeMachine.Chaos.Decade;

/// <summary>Lets time pass for a cluster, and waits for its background work.</summary>
internal sealed class AgingCluster(ChaosCluster cluster, Calendar calendar)
{
    /// <summary>Retention would treat a much longer step as a wrong clock.</summary>
    public const long StepMs = 15 * Calendar.MinuteMs;

    private const int StepsMax = 96;

    /// <summary>The real time in which the nodes notice a step, and do the work that has become due.</summary>
    private static readonly TimeSpan StepPause = TimeSpan.FromSeconds(1);

    public ChaosCluster Cluster => cluster;

    public Calendar Calendar => calendar;

    public void Pass(long ms) => calendar.Pass(ms, cluster.Nodes);

    public async Task<JsonNode> AskAsync(string method, string path, string? json = null)
    {
        var response = await cluster.Client.SendAsync(new RestRequest(new HttpMethod(method), path, json));
        return JsonNode.Parse(response.Body)!;
    }

    /// <summary>Advances the clocks in short steps until a condition is met.</summary>
    /// <param name="findMissing">Describes what has not happened yet, or returns null.</param>
    /// <exception cref="TimeoutException">Something is still missing after a day.</exception>
    public async Task PassUntilAsync(Func<Task<string?>> findMissing)
    {
        for (var steps = 0; await findMissing() is { } missing; steps++)
        {
            if (steps == StepsMax)
            {
                throw new TimeoutException($"waited in vain for {missing}");
            }

            Pass(StepMs);
            await Task.Delay(StepPause);
        }
    }

    /// <summary>Passes time until each node has ended a scrub and an erasure since a time, and retention has caught up.
    /// </summary>
    public async Task SettleAsync(long sinceMs)
    {
        // Until then, the metrics may be older than the last step.
        await Task.Delay(StepPause);
        await PassUntilAsync(async () =>
            await FindAboveAsync("timemachine_retention_lag_seconds", StepMs)
            ?? await FindAboveAsync("timemachine_scrub_age_seconds", calendar.NowMs - sinceMs)
            ?? await FindAboveAsync("timemachine_erasure_age_seconds", calendar.NowMs - sinceMs));
    }

    /// <summary>Waits until each node is ready, and reports a green health.</summary>
    /// <exception cref="TimeoutException">That takes over five minutes.</exception>
    public async Task WaitHealthyAsync()
    {
        await cluster.WaitReadyAsync();
        foreach (var node in cluster.Nodes)
        {
            await WaitForHealthAsync(node, "\"status\":\"green\"");
        }
    }

    /// <summary>Waits until a node's report of the cluster's health contains a text.</summary>
    public static async Task WaitForHealthAsync(NodeProcess node, string text)
    {
        string? health = null;
        try
        {
            await ChaosCluster.WaitUntilAsync($"{text} on {node.Name}", async () =>
            {
                health = await node.ReadAsync("/cluster/health");
                return health?.Contains(text, StringComparison.Ordinal) == true;
            });
        }
        catch (TimeoutException timeout)
        {
            throw new TimeoutException($"{timeout.Message}: {health}", timeout);
        }
    }

    /// <summary>Returns a line for each series.</summary>
    public static async Task<string[]> ReadMetricsAsync(NodeProcess node)
    {
        string? metrics = null;
        await ChaosCluster.WaitUntilAsync(
            $"the metrics of {node.Name}", async () => (metrics = await node.ReadAsync("/metrics")) is not null);
        return Array.FindAll(metrics!.Split('\n'), static line => line is [not '#', ..]);
    }

    /// <summary>Describes the first node on which a metric in seconds is above a limit, or is not reported.</summary>
    private async Task<string?> FindAboveAsync(string metric, long limitMs)
    {
        foreach (var node in cluster.Nodes)
        {
            var lines = await ReadMetricsAsync(node);
            var line = Array.Find(lines, line => line.StartsWith(metric, StringComparison.Ordinal));
            if (line is null || double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture) * 1_000 > limitMs)
            {
                return $"{metric} on {node.Name} to fall to {limitMs / 1_000}: {line}";
            }
        }

        return null;
    }
}
