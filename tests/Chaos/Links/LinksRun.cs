using System.Globalization;
using System.Net;
using TimeMachine.AspNetCore;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Links;

/// <summary>Cuts each link between three nodes. Webhooks, and a worker on each node, must be on time again while the
/// link stays cut. Each worker has its own route and knows only its node, so no failover hides a delay.</summary>
internal sealed class LinksRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "links";
    private const int RoundsUsual = 6;
    private const int RecoveryMsMax = 5_000;
    private const int GreenMsMax = 20_000;
    private const int LeadMs = 4_000;
    private const int AftermathMs = 10_000;
    private const int WaitMsMax = 150_000;

    /// <summary>No job may have to wait for its lease.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(10);

    private readonly RunClock _clock = new();

    public static async Task<bool> RunAsync(ChaosOptions options, TextWriter output)
    {
        if (!HostNetwork.IsOnRouter)
        {
            var arguments = Environment.GetCommandLineArgs().Skip(1).SkipWhile(Runs.All.ContainsKey);
            return await HostNetwork.RunOnRouterAsync([Name, .. arguments]);
        }

        var onHosts = options with { Nodes = HostNetwork.HostCount, HasHosts = true };
        using var cluster = await ChaosCluster.StartAsync(onHosts);
        return await new LinksRun(options, cluster, output).CutAllAsync();
    }

    private async Task<bool> CutAllAsync()
    {
        await cluster.WaitLevelAboveAsync(0);
        var routes = cluster.Client.Routes(RunJobs.Database);
        var hooks = new TimedJobs(cluster, "webhooks", _clock);
        using var recipient = new RawServer(
            IPAddress.Parse(HostNetwork.RouterAddress),
            request => hooks.NoteArrival(HttpReader.NumberAfter(request.Body, "\"due\":"u8)));
        await routes.PutAsync(hooks.Route, new RouteSpec { WebhookUrl = recipient.Url.AbsoluteUri });
        using var stop = new CancellationTokenSource();
        List<TimedJobs> all = [hooks];
        List<Task> workers = [];
        foreach (var node in cluster.Nodes)
        {
            var jobs = new TimedJobs(cluster, $"worker-{node.Name}", _clock);
            await routes.PutAsync(jobs.Route, RouteSpec.ForWorkers with { Lease = Lease, Timeout = Lease });
            all.Add(jobs);
            workers.Add(WorkAsync(node, jobs, stop.Token));
        }

        // New nodes compile their code during these jobs, which are not judged.
        await StoreAsync(all, LeadMs);
        await WaitArrivedAsync(all);
        var areGood = true;
        for (var round = 0; round < (options.Rounds ?? RoundsUsual); round++)
        {
            areGood &= await CutAsync(LinkCut.OfRound(round), all);
        }

        await stop.CancelAsync();
        await Task.WhenAll(workers);
        return areGood;
    }

    private async Task WorkAsync(NodeProcess node, TimedJobs jobs, CancellationToken stop)
    {
        var settings = new TimeMachineOptions { Urls = { node.RestUrl }, ApiKey = options.ApiKey };
        using var client = new TimeMachineClient(settings);
        await client.Worker(jobs.Route, new WorkerOptions { Slots = 64 }, RunJobs.Database).RunAsync(HandleAsync, stop);

        Task<JobResult> HandleAsync(PulledJob job, CancellationToken token)
        {
            jobs.NoteArrival(long.Parse(job.Id, CultureInfo.InvariantCulture));
            return Task.FromResult(JobResult.Done);
        }
    }

    private async Task<bool> CutAsync(LinkCut cut, List<TimedJobs> all)
    {
        var report = new Report(Name);
        await cluster.WaitAsync("leaders on each node", view => view.Nodes.All(static node => node.LeaderCount > 0));
        var lastsMs = options.Seconds * 1_000;
        var beginMs = _clock.NowMs + LeadMs;
        await StoreAsync(all, LeadMs + lastsMs + AftermathMs);
        await _clock.WaitAsync(beginMs);

        await HostNetwork.CutAsync(cut);
        var cutMs = _clock.NowMs;
        await _clock.WaitAsync(cutMs + lastsMs);
        report.Require(await CountShowingAsync("/metrics", "_cut_links 1\n") == 2, "the metrics did not show the cut");
        report.Require(await CountShowingAsync("/cluster/health", "links_down") > 0, "the health did not show the cut");
        await HostNetwork.RepairAsync(cut);
        var repairedMs = _clock.NowMs;
        var linkedMs = await WaitShownAsync("/metrics", "_unlinked_peers 0\n") - repairedMs;
        var greenMs = await WaitShownAsync("/cluster/health", "\"green\"") - repairedMs;
        await WaitArrivedAsync(all);

        report.Say($"{cut} was cut for {options.Seconds} s");
        Judge(report, "cut", all, cutMs, repairedMs);
        Judge(report, "repair", all, repairedMs, _clock.NowMs);
        report.Say($"linked {linkedMs} ms and green {greenMs} ms after the repair");
        report.Require(greenMs <= GreenMsMax, "the cluster was not green in time");
        report.Require(all.TrueForAll(static jobs => jobs.MissingCount == 0), "jobs never came");
        report.Require(cluster.Nodes.All(static node => node.Ends == 0), "a process ended");
        return await report.WriteAsync(output);
    }

    private static void Judge(Report report, string change, List<TimedJobs> all, long fromMs, long toMs)
    {
        var figures = all.Select(jobs => $"{jobs.Route} {jobs.RecoveryMs(fromMs, toMs)}");
        report.Say($"on time again after the {change}, in ms: {string.Join(", ", figures)}");
        foreach (var jobs in all)
        {
            var isInTime = jobs.RecoveryMs(fromMs, toMs) <= RecoveryMsMax;
            report.Require(isInTime, $"{jobs.Route} stayed late after the {change}");
        }
    }

    private Task StoreAsync(List<TimedJobs> all, int lastsMs) =>
        Task.WhenAll(all.Select(jobs => jobs.StoreAsync(_clock.NowMs, _clock.NowMs + lastsMs)));

    private Task WaitArrivedAsync(List<TimedJobs> all) =>
        _clock.WaitAsync(() => all.TrueForAll(static jobs => jobs.MissingCount == 0), WaitMsMax);

    private async Task<int> CountShowingAsync(string path, string text)
    {
        var bodies = await Task.WhenAll(cluster.Nodes.Select(node => node.ReadAsync(path)));
        return bodies.Count(body => body?.Contains(text, StringComparison.Ordinal) == true);
    }

    /// <summary>Returns the time at which all nodes show a text, or at which the wait is given up.</summary>
    private async Task<long> WaitShownAsync(string path, string text)
    {
        var untilMs = _clock.NowMs + WaitMsMax;
        while (await CountShowingAsync(path, text) < cluster.Nodes.Count && _clock.NowMs < untilMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500));
        }

        return _clock.NowMs;
    }
}
