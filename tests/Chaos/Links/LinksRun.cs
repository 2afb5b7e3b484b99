using System.Globalization;
using System.Net;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Links;

/// <summary>Cuts each link between three nodes. Webhooks, and a worker on each node, must get their jobs while the
/// link stays cut. Each worker has its own route and knows only its node, so no failover hides a delay.</summary>
internal sealed class LinksRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "links";
    private const int RoundsUsual = 6;
    private const int LeadMs = 1_000;

    /// <summary>No job may have to wait for its lease.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(10);

    private readonly RunClock _clock = new();
    private long _calmMs;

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
        var routes = cluster.Client.Routes(RunJobs.Database);
        var hooks = new TimedJobs(cluster, "webhooks", _clock);
        using var recipient = new RawServer(
            IPAddress.Parse(HostNetwork.RouterAddress),
            request => hooks.NoteArrival(HttpReader.NumberAfter(request.Body, "\"due\":"u8)));
        await routes.PutAsync(hooks.Route, RunJobs.RouteTo(recipient.Url.AbsoluteUri));
        using var stop = new CancellationTokenSource();
        List<TimedJobs> all = [hooks];
        List<Task> workers = [];
        foreach (var node in cluster.Nodes)
        {
            var jobs = new TimedJobs(cluster, $"worker-{node.Name}", _clock);
            await routes.PutAsync(jobs.Route, RunJobs.ForWorkers with { Lease = Lease, Timeout = Lease });
            all.Add(jobs);
            workers.Add(WorkAsync(node, jobs, stop.Token));
        }

        // New nodes compile their code during the first half of these jobs.
        var warmMs = _clock.NowMs + (options.CalmMs / 2);
        await StoreAsync(all, options.CalmMs);
        await WaitArrivedAsync(all);
        _calmMs = all.Max(jobs => jobs.LatestMsSince(warmMs));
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

        Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
        {
            jobs.NoteArrival(long.Parse(job.Id, CultureInfo.InvariantCulture));
            return Task.FromResult(JobOutcome.Done);
        }
    }

    private async Task<bool> CutAsync(LinkCut cut, List<TimedJobs> all)
    {
        var report = new Report(Name);
        await cluster.WaitAsync("leaders on each node", view => view.Nodes.All(static node => node.LeaderCount > 0));
        var lastsMs = options.Seconds * 1_000;
        var beginMs = _clock.NowMs + LeadMs;
        await StoreAsync(all, LeadMs + lastsMs);
        await _clock.WaitAsync(beginMs);

        await HostNetwork.CutAsync(cut);
        var cutMs = _clock.NowMs;
        await _clock.WaitAsync(cutMs + lastsMs);
        report.Require(await WaitArrivedAsync(all), "jobs waited for the repair");
        await WaitShownAsync("/metrics", "_cut_links 1\n", nodeCount: 2, report);
        await WaitShownAsync("/cluster/health", "links_down", nodeCount: 1, report);
        report.Require(await CountShowingAsync("/metrics", "_cut_links 1\n") < 3, "the third node showed a cut");

        await StoreAsync(all, options.CalmMs / 2);
        await HostNetwork.RepairAsync(cut);
        var repairedMs = _clock.NowMs;
        await WaitShownAsync("/metrics", "_unlinked_peers 0\n", cluster.Nodes.Count, report);
        await WaitShownAsync("/cluster/health", "\"green\"", cluster.Nodes.Count, report);
        var greenMs = _clock.NowMs - repairedMs;
        report.Require(await WaitArrivedAsync(all), "jobs never came");

        report.Say($"{cut} was cut for {(repairedMs - cutMs) / 1_000} s");
        CompareRecovery(report, "cut", all, cutMs, repairedMs);
        CompareRecovery(report, "repair", all, repairedMs, _clock.NowMs);
        report.Compare(Slowdown.Green, greenMs, _calmMs);
        await Task.WhenAll(all.Select(jobs => jobs.JudgeRepeatsAsync(report)));
        report.Require(cluster.Nodes.All(static node => node.Ends == 0), "a process ended");
        return await report.WriteAsync(output);
    }

    private void CompareRecovery(Report report, string change, List<TimedJobs> all, long fromMs, long toMs)
    {
        var slowest = all.MaxBy(jobs => jobs.RecoveryMs(fromMs, toMs))!;
        var figure = $"{Slowdown.Recovery} after the {change}, for {slowest.Route}";
        report.Compare(figure, slowest.RecoveryMs(fromMs, toMs), _calmMs);
    }

    private Task StoreAsync(List<TimedJobs> all, int lastsMs) =>
        Task.WhenAll(all.Select(jobs => jobs.StoreAsync(_clock.NowMs, _clock.NowMs + lastsMs)));

    /// <returns>False if it has waited in vain.</returns>
    private async Task<bool> WaitArrivedAsync(List<TimedJobs> all)
    {
        await _clock.WaitAsync(HaveCome);
        return HaveCome();

        bool HaveCome() => all.TrueForAll(static jobs => jobs.MissingCount == 0);
    }

    private async Task<int> CountShowingAsync(string path, string text)
    {
        var bodies = await Task.WhenAll(cluster.Nodes.Select(node => node.ReadAsync(path)));
        return bodies.Count(body => body?.Contains(text, StringComparison.Ordinal) == true);
    }

    /// <summary>Waits until at least a number of nodes show a text.</summary>
    private async Task WaitShownAsync(string path, string text, int nodeCount, Report report)
    {
        var untilMs = _clock.NowMs + RunClock.PatienceMs;
        while (await CountShowingAsync(path, text) < nodeCount && _clock.NowMs < untilMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500));
        }

        report.Require(_clock.NowMs < untilMs, $"{path} did not show {text.Trim()}");
    }
}
