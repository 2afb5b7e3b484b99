using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Compares the CPU time and memory of one node with many tenants to those with a tenth of them. A tenant has
/// a database, a route, a key, and jobs that it creates with that key. One of its jobs is sent.</summary>
internal sealed class TenantsBenchmark(TimerOptions options, TextWriter output)
{
    private const int Factor = 10;
    private const int RatioMax = 12;
    private const int JobsEach = 20;
    private const int Full = 507;
    private const double Mib = 1 << 20;

    public static TimerOptions Defaults { get; } = new()
    {
        Jobs = 10_000 * JobsEach,
        Seconds = 20,
        LimitMib = 512,
        RestartsNodes = true,
    };

    /// <summary>Returns whether the node stayed within its limit, and no cost grew faster than allowed.</summary>
    public async Task<bool> RunAsync()
    {
        var few = await RunAsync(options.Jobs / JobsEach / Factor);
        var many = await RunAsync(options.Jobs / JobsEach);
        var ratios = BuildRatios.Divide(many, few).Where(static ratio => ratio.Name.Contains(','));
        many.Problems.AddRange(ratios.Where(static ratio => ratio.Median > RatioMax)
            .Select(static ratio => $"{ratio.Name} grew more than {RatioMax} times"));
        await output.WriteBuildsAsync(many, few);
        return few.Problems.Count + many.Problems.Count == 0;
    }

    /// <summary>Names are often GUIDs, and each vnode stores them.</summary>
    private static string NameOf(int tenant) => new Guid(tenant, 0, 0, new byte[8]).ToString();

    private static async Task<double> ReadUsedMibAsync(NodeProcess node, string part)
    {
        var line = (await node.ReadAsync("/metrics") ?? "").Split('\n').First(line =>
            line.StartsWith("timemachine_memory_used_bytes", StringComparison.Ordinal)
            && line.Contains($"\"{part}\"", StringComparison.Ordinal));
        return double.Parse(line[(line.IndexOf('}') + 1)..], CultureInfo.InvariantCulture) / Mib;
    }

    private Task<WorkloadResult> RunAsync(int count) =>
        Trial.RunAsync($"{count:N0} tenants", options, trial => MeasureAsync(trial, count));

    private async Task MeasureAsync(Trial trial, int count)
    {
        var (node, result, keys) = (trial.Cluster.Nodes[0], trial.Result, new string[count]);
        var arrived = new NumberSet();
        using var recipient = new RawServer(
            IPAddress.Loopback, request => arrived.Add((int)HttpReader.NumberAfter(request.Body, "\"n\":"u8)));
        await trial.Cluster.WaitLevelAboveAsync(FeatureLevel.ManyKeys.Value - 1);

        var usage = trial.StartUsage();
        await ForEachAsync(trial.Nodes, count, async (admin, tenant) =>
        {
            keys[tenant] = await CreateAsync(trial.Nodes, admin, NameOf(tenant), recipient.Url);
            await StoreAsync(trial.Nodes, node, keys[tenant], tenant, number: tenant, JobsEach);
        });
        await WaitForAsync(trial.Nodes, arrived, count);
        result.Add("creating, CPU s", usage.CpuSeconds);

        usage = trial.StartUsage();
        await Task.Delay(options.Length);
        trial.Nodes.RequireRunning();
        result.Add("idle, % of a core", usage.PercentOfCore);
        result.Add("budget of tenants, MiB", await ReadUsedMibAsync(node, "tenants"));

        await node.KillAndStopAsync();
        node.StartAgain();
        usage = trial.StartUsage();
        using var restarted = new WatchedCluster(trial.Cluster, key: null);
        await trial.Cluster.WaitReadyAsync();
        await ForEachAsync(restarted, count, (_, tenant) =>
            StoreAsync(restarted, node, keys[tenant], tenant, number: count + tenant, jobCount: 1));
        await WaitForAsync(restarted, arrived, 2 * count);
        result.Add("restarting and one more job each, CPU s", usage.CpuSeconds);
        result.Add("memory after the restart, MiB", restarted.Watches[0].PeakMib);
        await FillBudgetAsync(trial, restarted, recipient.Url, count);
        await StoreAsync(restarted, node, keys[0], tenant: 0, number: 2 * count, jobCount: 1);
        await WaitForAsync(restarted, arrived, (2 * count) + 1);
        var peakMib = Math.Max(trial.Nodes.Watches[0].PeakMib, restarted.Watches[0].PeakMib);
        result.ExpectNone(Math.Max(0, peakMib - options.LimitMib), "MiB above the limit");
    }

    /// <summary>Creates large routes until the node refuses one. The refusal must name the remedy.</summary>
    private static async Task FillBudgetAsync(Trial trial, WatchedCluster nodes, Uri url, int count)
    {
        using var admin = trial.Nodes.Connect(1);
        var connection = admin.Single();
        var value = new string('a', 2_000);
        var headers = Enumerable.Range(0, 8).Select(number => $$"""{"name":"x-{{number}}","value":"{{value}}"}""");
        var body = $$"""{"webhook_url":"{{url}}","headers":[{{string.Join(',', headers)}}]}""";
        for (var number = count; ; number++)
        {
            if (await nodes.SendAsync(connection, $"PUT /route/{NameOf(number)}/hook", body, allowed: Full) == Full)
            {
                trial.Result.ExpectNone(connection.Body.IndexOf("MemoryLimitMib"u8) < 0 ? 1 : 0, "wrong refusal");
                return;
            }
        }
    }

    private static async Task WaitForAsync(WatchedCluster nodes, NumberSet arrived, int count)
    {
        await ChaosCluster.WaitUntilAsync(
            "a job of each tenant", () => Task.FromResult(nodes.HasEnded || arrived.Count == count));
        nodes.RequireRunning();
    }

    private Task ForEachAsync(WatchedCluster nodes, int count, Func<RawConnection, int, Task> work) =>
        nodes.RunClientsAsync(options.Connections, async (connection, first) =>
        {
            for (var tenant = first; tenant < count; tenant += options.Connections)
            {
                await work(connection, tenant);
            }
        });

    /// <summary>Creates a database, its route and its key, and returns the key.</summary>
    private static async Task<string> CreateAsync(WatchedCluster nodes, RawConnection admin, string name, Uri url)
    {
        await nodes.SendAsync(admin, $"PUT /database/{name}", "{}");
        await nodes.SendAsync(admin, $"PUT /route/{name}/hook", $$"""{"webhook_url":"{{url}}"}""");
        await nodes.SendAsync(admin, "POST /key", $$"""{"name":"{{name}}","scopes":["write:{{name}}"]}""");
        return (string)JsonNode.Parse(Encoding.UTF8.GetString(admin.Body))!["key"]!;
    }

    /// <summary>Stores one job that is due, and others for tomorrow.</summary>
    private static async Task StoreAsync(
        WatchedCluster nodes, NodeProcess node, string key, int tenant, int number, int jobCount)
    {
        var jobs = string.Join(',', Enumerable.Range(0, jobCount).Select(job => JsonOf(number, job)));
        using var connection = new RawConnection(new Uri(node.RestUrl), key);
        await nodes.SendAsync(connection, $"POST /job/{NameOf(tenant)}/jobs/batch", $"[{jobs}]");
    }

    private static string JsonOf(int number, int job)
    {
        var delayMs = job == 0 ? 0 : TimeSpan.MillisecondsPerDay;
        return $$"""{"id":"{{number}}-{{job}}","route":"hook","meta":{"n":{{number}} },"delay_ms":{{delayMs}} }""";
    }
}
