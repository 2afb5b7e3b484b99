using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using TimeMachine.Cli.Local;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>The way back from a lost vnode, with a backup whose jobs have since been cancelled or delivered.</summary>
[Extended]
public sealed class FillTests : IAsyncDisposable
{
    private const int JobsEach = 40;
    private const string Fill = "backup restore ~/backup --fill";

    private static readonly List<string> Ids =
    [
        .. from fate in (string[])["cancelled", "delivered", "waiting"]
           from number in Enumerable.Range(0, JobsEach)
           select $"{fate}-{number}",
    ];

    private readonly List<NodePlace> _places = [new()];
    private readonly List<RunningNode> _nodes = [];
    private readonly ConcurrentQueue<string> _arrived = new();

    private TmShell Tm => field ??= new TmShell(new Uri(_places[0].Url));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _places.ForEach(static place => place.Dispose());
        Tm.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Only_the_lost_vnode_is_filled_and_no_ended_job_is_sent(int nodeCount)
    {
        await using var recipient = await Recipient.StartAsync(port: 0, async http =>
            _arrived.Enqueue((string)(await JsonNode.ParseAsync(http.Request.Body))!));
        _places.AddRange(Enumerable.Range(2, nodeCount - 1).Select(static number => new NodePlace($"node{number}")));
        Start();
        await Task.WhenAll(_nodes.Select(static node => node.WaitForNewestLevelAsync()));
        await BackUpAndEndJobsAsync(recipient.Url.ToString());
        var beforeLoss = await Tm.OutputAsync(Fill);
        await LoseFirstVNodeAsync();

        var filled = await Tm.RunAsync(Fill);

        var lost = Ids.FindAll(static id => ShardMap.VNodeOf(JobKey.Of("shop", "early", id), 4).Value == 0);
        Assert.Contains("nothing was lost", beforeLoss, StringComparison.Ordinal);
        Assert.Contains($"{lost.Count} jobs ({lost.Count} in doubt)", $"{filled}", StringComparison.Ordinal);
        Assert.Equal(lost.Order(), await FindAsync("--reason in_doubt"));
        Assert.Equal(Ids[^JobsEach..].Union(lost).Order(), await FindAsync(""));
        var shown = await Tm.RunAsync($"job get shop early {lost[0]}");
        Assert.Contains($"tm job redrive shop early {lost[0]}", shown.Errors, StringComparison.Ordinal);
        await _nodes[0].Probe.WaitForAsync("/cluster/health", static () => false, $"{lost.Count} jobs are in doubt");

        await DecideAsync();

        Assert.Contains("already filled", await Tm.OutputAsync(Fill), StringComparison.Ordinal);
        Assert.Equal(Ids[^JobsEach..].Order(), await FindAsync(""));
        Assert.Equal(Ids[JobsEach..].Order(), _arrived.Distinct().Order());
    }

    private void Start()
    {
        string[] settings =
        [
            $"--Node:Replicas={_places.Count}", $"--Node:ExpectedNodes={_places.Count}", .. LostRows.Settings,
            $"--Sql:ConnectionString=Data Source={Path.Combine(_places[0].Path, "cluster.db")}",
        ];
        _nodes.AddRange(_places.Select(place => new RunningNode(place, settings)));
    }

    private async Task StopAsync()
    {
        await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));
        _nodes.Clear();
    }

    private async Task BackUpAndEndJobsAsync(string url)
    {
        var lines = Ids.Select(static id => $$"""{"id":"{{id}}","route":"hook","delay_ms":86400000,"meta":"{{id}}"}""");
        await File.WriteAllLinesAsync(Path.Combine(Tm.Directory, "jobs"), lines, TestContext.Current.CancellationToken);
        await Tm.OutputAsync($"route set shop hook --webhook-url {url}");
        await Tm.OutputAsync("job import shop early ~/jobs");
        await Tm.OutputAsync("backup create ~/backup");
        await Tm.OutputAsync("job cancel shop early --id-prefix cancelled --yes");
        await RunAllAsync("delivered");
        await EndRetentionAsync("cancelled,delivered");
    }

    private async Task LoseFirstVNodeAsync()
    {
        foreach (var place in _places)
        {
            await LostRows.RecycleLogAsync(Tm, place);
        }

        await StopAsync();
        _places.ForEach(LostRows.DamageFirstVNode);
        Start();
        await Task.WhenAll(_nodes.Select(static node => node.Probe.WaitForAsync("/livez", static () => false, "")));
        var poll = new Poll();
        while (!await HasFinalReportAsync())
        {
            await poll.PauseAsync("The recovery misses a node, or does not name exactly one vnode.");
        }

        var recovery = await Tm.RunAsync("cluster recover", typed: "recover\n");
        Assert.True(recovery.Status == 0, recovery.ToString());
    }

    /// <summary>If a node joins later, the report changes and its confirmation becomes invalid.</summary>
    private async Task<bool> HasFinalReportAsync()
    {
        var result = await Tm.RunAsync("cluster recover -o json");
        var report = result.Output.Length > 0 ? JsonNode.Parse(result.Output) : null;
        return report?["groups"] is JsonArray { Count: 1 } && report["absent_nodes"] is JsonArray { Count: 0 };
    }

    private async Task DecideAsync()
    {
        await Tm.OutputAsync("job redrive shop --reason in_doubt --id-prefix waiting --yes");
        await Tm.OutputAsync("job cancel shop --reason in_doubt --yes");
        await EndRetentionAsync("cancelled");
        await RunAllAsync("waiting");
    }

    /// <summary>Runs each job singly. A bulk run just before a loss blocks other operations for two minutes.</summary>
    private async Task RunAllAsync(string prefix)
    {
        for (var number = 0; number < JobsEach; number++)
        {
            await Tm.OutputAsync($"job run shop early {prefix}-{number}");
        }

        var poll = new Poll();
        while ((await FindAsync($"--id-prefix {prefix} --state delivered")).Count < JobsEach)
        {
            await poll.PauseAsync("Some jobs were not delivered.");
        }
    }

    /// <summary>A delete leaves as little of a job as the end of its retention, and takes no day.</summary>
    private Task<string> EndRetentionAsync(string states) =>
        Tm.OutputAsync($"job delete shop early --state {states} --yes");

    private async Task<List<string>> FindAsync(string filter)
    {
        var found = JsonNode.Parse(await Tm.OutputAsync($"job search shop early {filter} --limit 1000 -o json"))!;
        return [.. found.AsArray().Select(static job => (string)job!["id"]!).Order()];
    }
}
