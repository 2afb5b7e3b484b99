using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Routines;

/// <summary>Drains and restarts the nodes in turn, while workers on all of them run at-most-once jobs. Each job must
/// run once, and after each step every node must serve every kind of operation.</summary>
internal sealed class DrainsRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "drains";
    private const string Route = "once";
    private const int DrainTriesMax = 10;
    private const int RoundsUsual = 20;
    private const int BatchJobs = 50;
    private const int BatchMs = 500;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private readonly RunJobs _jobs = new(cluster, Name);
    private readonly ConcurrentQueue<string> _runs = new();

    public async Task<bool> RunAsync()
    {
        await _jobs.Routes.PutAsync(Route, RouteSpec.ForWorkers with { Mode = DeliveryMode.AtMostOnce });
        using var recipient = new RawServer(IPAddress.Loopback, static _ => { });
        using var stopWork = new CancellationTokenSource();
        using var stopLoad = new CancellationTokenSource();
        var workers = cluster.Nodes.Concat(cluster.Nodes).Select(node => WorkAsync(node, stopWork.Token)).ToList();
        var load = CreateAsync(stopLoad.Token);
        await TourAsync("start", recipient.Url);
        var roundCount = options.Rounds ?? RoundsUsual;
        for (var round = 0; round < roundCount; round++)
        {
            var node = cluster.Nodes[round % cluster.Nodes.Count];
            var isDrain = round % 2 == 0;
            await WaitStopCheckAsync(node, static check => (bool)check["may_stop"]! && (int?)check["leaders"] > 0);
            await (isDrain ? DrainAsync(node) : RestartAsync(node));
            await cluster.WaitReadyAsync();
            await TourAsync($"{(isDrain ? "drain" : "restart")}-{round + 1}", recipient.Url);
        }

        await stopLoad.CancelAsync();
        var createdCount = await load;
        await _clock.WaitAsync(() => _runs.Count >= createdCount);
        await stopWork.CancelAsync();
        await Task.WhenAll(workers);
        _report.Say($"{(roundCount + 1) / 2} drains and {roundCount / 2} restarts");
        await JudgeAsync(createdCount);
        return await _report.WriteAsync(output);
    }

    private Task WorkAsync(NodeProcess node, CancellationToken stop)
    {
        var worker = new PlainWorker(node, Route, job => _runs.Enqueue((string)job["id"]!))
        {
            WorkTime = TimeSpan.FromMilliseconds(200),
            SettleNodes = cluster.Nodes,
        };
        return worker.RunAsync(stop);
    }

    /// <returns>The number of jobs.</returns>
    private async Task<int> CreateAsync(CancellationToken stop)
    {
        var count = 0;
        while (!stop.IsCancellationRequested)
        {
            var nextMs = _clock.NowMs + BatchMs;
            await _jobs.Jobs.CreateManyAsync(
                Enumerable.Range(0, BatchJobs).Select(
                    i => RunJobs.JobOf(RunJobs.NameOf('d', count + i), nextMs + (i * BatchMs / BatchJobs), Route)),
                CancellationToken.None);
            count += BatchJobs;
            await _clock.WaitAsync(nextMs);
        }

        return count;
    }

    private async Task DrainAsync(NodeProcess node)
    {
        for (var count = 1; !await TryDrainAsync(node, mayBeRefused: count < DrainTriesMax); count++)
        {
            await WaitStopCheckAsync(node, static check => (bool)check["may_stop"]!);
        }

        await WaitStopCheckAsync(node, static check => (int?)check["leaders"] == 0);
        await node.AskAsync("DELETE", $"/cluster/nodes/{node.Name}/drain");
    }

    /// <summary>A drain is refused while a vnode changes its leader, even just after a check has passed.</summary>
    private static async Task<bool> TryDrainAsync(NodeProcess node, bool mayBeRefused)
    {
        try
        {
            await node.AskAsync("POST", $"/cluster/nodes/{node.Name}/drain", "{}");
            return true;
        }
        catch (HttpRequestException error) when (mayBeRefused && error.StatusCode == HttpStatusCode.Conflict)
        {
            return false;
        }
    }

    private async Task RestartAsync(NodeProcess node)
    {
        await cluster.StopAsync(node);
        node.StartAgain();
    }

    private async Task WaitStopCheckAsync(NodeProcess node, Func<JsonNode, bool> isSo)
    {
        var untilMs = _clock.NowMs + RunClock.PatienceMs;
        while (await node.AskAsync("GET", $"/cluster/nodes/{node.Name}/may-stop") is var check && !isSo(check))
        {
            if (_clock.NowMs > untilMs)
            {
                throw new TimeoutException($"waited in vain for {node.Name}: {check.ToJsonString()}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(250));
        }
    }

    private async Task TourAsync(string step, Uri recipient)
    {
        var tours = cluster.Nodes.Select(node => new OperationTour(node, $"{step}-{node.Name}", recipient).RunAsync());
        var failures = await Task.WhenAll(tours);
        _report.Require(failures.OfType<string>().Select(failure => $"after {step} on {failure}"));
    }

    private async Task JudgeAsync(int createdCount)
    {
        var deliveredCount = await _jobs.CountAsync(JobState.Succeeded);
        var unknownCount = await _jobs.CountAsync(JobState.Unknown);
        var runCount = _runs.Distinct().Count();
        _report.Say($"{createdCount} jobs: {deliveredCount} delivered, {unknownCount} unknown, "
            + $"{createdCount - runCount} never reached a worker, {_runs.Count - runCount} repeated");
        _report.Require(deliveredCount == createdCount, "jobs were not delivered");
        _report.Require(runCount == createdCount && _runs.Count == createdCount, "not each job ran once");
    }
}
