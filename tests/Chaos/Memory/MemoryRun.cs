using System.Diagnostics;
using System.Net;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Memory;

/// <summary>Gives nodes more jobs than fit into their memory, and kills them under all kinds of load.</summary>
internal sealed class MemoryRun
{
    /// <summary>The name of the run.</summary>
    public const string Name = "memory";

    private const int LimitMibUsual = 512;
    private const int RowBytes = 200;
    private const int BacklogJobsMax = 100_000;
    private const int DueClientCount = 4;
    private readonly ChaosOptions _options;
    private readonly ChaosCluster _cluster;
    private readonly TextWriter _output;
    private readonly CollectionLedger _waiting;
    private readonly CollectionLedger _pulled;
    private readonly CollectionLedger _sent;
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    private MemoryRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
    {
        _options = options;
        _cluster = cluster;
        _output = output;
        var bytes = ((long)options.LimitMib!.Value << 20) * options.Multiple;
        var count = options.Jobs ?? checked((int)(bytes / (options.MetaBytes + RowBytes)));
        var backlogCount = options.StartsOlder ? 0 : Math.Min(BacklogJobsMax, count / 10);
        var jobs = new SeededJobs("waiting", options.MetaBytes, options.Seed);
        var due = jobs with { FirstDueMs = SeededJobs.NowMs, SpreadMs = 1_000 };
        _waiting = new CollectionLedger(jobs, count);
        _pulled = new CollectionLedger(due with { Name = "pulled" }, backlogCount);
        _sent = new CollectionLedger(due with { Name = "sent" }, backlogCount);
    }

    private CollectionLedger[] Ledgers => [_pulled, _sent, _waiting];

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public static async Task<bool> RunAsync(ChaosOptions options, TextWriter output)
    {
        options = WatchedCluster.Adapt(options) with
        {
            LimitMib = options.LimitMib ?? LimitMibUsual,
            StartsOlder = options.OlderSilo is not null,
        };
        using var cluster = await ChaosCluster.StartAsync(options);
        return await new MemoryRun(options, cluster, output).RunAsync();
    }

    private async Task<bool> RunAsync()
    {
        using var recipient = new RawServer(
            IPAddress.Loopback, request => _sent.Arrived.Add((int)HttpReader.NumberAfter(request.Body, "\"n\":"u8)));
        var routes = _cluster.Client.Routes(_waiting.Jobs.Database);
        await routes.PutAsync(_waiting.Jobs.Name, RouteSpec.ForWorkers);
        await routes.PutAsync(_pulled.Jobs.Name, RouteSpec.ForWorkers);
        await routes.PutAsync(_sent.Jobs.Name, new() { WebhookUrl = recipient.Url.AbsoluteUri, IsPaused = true });
        await SayAsync($"storing {_waiting.FillCount:N0} jobs of {_options.MetaBytes:N0} bytes and two backlogs of "
            + $"{_sent.FillCount:N0}, with a limit of {_options.LimitMib:N0} MiB");
        var isGood = await CheckAsync("under load", _options.StartsOlder ? AbortOlderAsync : LoadAsync);
        foreach (var node in _cluster.Nodes)
        {
            node.IsOlder = false;
            node.StartAgain();
        }

        return await CheckAsync("after the restart", VerifyAsync) && isGood;
    }

    /// <summary>Runs one phase, kills the processes, and reports on them.</summary>
    private async Task<bool> CheckAsync(string name, Func<WatchedCluster, Report, Task> phase)
    {
        using var nodes = new WatchedCluster(_cluster, _options.ApiKey);
        var report = new Report($"{Name}, {name}");
        try
        {
            await phase(nodes, report);
        }
        catch (Exception error) when (error is RunFailedException or TimeoutException)
        {
            report.Require([error.Message]);
        }

        await KillAsync();
        report.Say($"{nodes.Memory}; {nodes.RetryCount:N0} retries");
        var isWithinLimit = nodes.Watches.TrueForAll(watch => watch.PeakMib < _options.LimitMib);
        report.Require(isWithinLimit || _cluster.Nodes[0].IsOlder, "resident memory has reached the limit");
        if (await report.WriteAsync(_output))
        {
            return true;
        }

        await _output.WriteLineAsync(string.Join('\n', nodes.Watches.SelectMany(static watch => watch.Diagnose())));
        return false;
    }

    private async Task FillAsync(WatchedCluster nodes)
    {
        try
        {
            // The backlogs come first, so that they have left the memtables when the load begins.
            foreach (var ledger in Ledgers)
            {
                var fill = new JobFill(nodes, ledger.Jobs) { OnStored = ledger.Created.Add };
                await fill.StoreAsync(0, ledger.FillCount);
            }
        }
        finally
        {
            await SayAsync($"stored {_waiting.Created.Count:N0} jobs, {nodes.RetryCount:N0} retries; {nodes.Memory}");
        }
    }

    private async Task LoadAsync(WatchedCluster nodes, Report report)
    {
        await FillAsync(nodes);
        var database = _waiting.Jobs.Database;
        using var connections = nodes.Connect(1);
        await nodes.SendAsync(connections[0], $"PATCH /route/{database}/{_sent.Jobs.Name}", """{"paused":false}""");
        var load = new MixedLoad(nodes);
        load.StartCreates(_waiting);
        load.StartCreates(_pulled, DueClientCount);
        load.StartCreates(_sent, DueClientCount);
        load.StartReads(_waiting);
        load.StartMoves(_waiting);
        load.StartCancels(_waiting);
        load.StartPulls(_pulled);
        load.StartPages("list", $"{_waiting.Jobs.Path}?limit=1000&");
        load.StartPages("search", $"/job/{database}?limit=1000&");
        load.StartPages("backup", "/backup?");
        await WaitAsync(nodes);
        await new RunClock().WaitAsync(() => nodes.HasEnded || load.HasProgressed);
        report.Require(!nodes.HasEnded, "a process has ended by itself");
        await KillAsync();
        await load.EndAsync();
        load.Add("webhooks", _sent.Arrived.Count);
        await SayAsync($"{load}");
        report.Require(load.Problems);
    }

    private async Task AbortOlderAsync(WatchedCluster nodes, Report report)
    {
        var load = new MixedLoad(nodes);
        try
        {
            await FillAsync(nodes);
            load.StartCancels(_waiting);
        }
        catch (RunFailedException error)
        {
            await SayAsync($"the older build has failed while it was filled: {error.Message}");
        }

        await WaitAsync(nodes);
        report.Require(nodes.HasEnded, "the older build has not aborted: raise --seconds or --jobs");
        await KillAsync();
        await load.EndAsync();
        var statuses = string.Join(", ", _cluster.Nodes.Select(static node => node.LastStatus));
        await SayAsync($"ended with status {statuses} after {_waiting.Cancelled.Count:N0} cancels");
    }

    private async Task VerifyAsync(WatchedCluster nodes, Report report)
    {
        await nodes.RunClientsAsync(
            _options.Nodes, (connection, _) => nodes.SendAsync(connection, "GET /readyz").AsTask());
        await SayAsync("ready again");
        var check = new LossCheck(nodes, report);
        foreach (var ledger in Ledgers)
        {
            await check.CountAsync(ledger);
        }

        var readCount = await check.ReadAsync(_waiting);
        await check.DrainAsync(_pulled, _sent);
        await SayAsync($"read {readCount:N0} jobs; {_pulled.Arrived.Count + _sent.Arrived.Count:N0} due jobs arrived");
        nodes.RequireRunning();
    }

    private Task WaitAsync(WatchedCluster nodes) =>
        new RunClock().WaitAsync(() => nodes.HasEnded, _options.Seconds * TimeSpan.MillisecondsPerSecond);

    private Task KillAsync() => Task.WhenAll(_cluster.Nodes.Select(static node => node.KillAndStopAsync()));

    private Task SayAsync(string line) => _output.WriteLineAsync($"{_watch.Elapsed.TotalSeconds,5:F0} s: {line}");
}
