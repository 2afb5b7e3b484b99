using System.Security.Cryptography;

namespace TimeMachine.Chaos.Workers;

/// <summary>All four workers meet failing requests, deployments, killed nodes, and jobs that hang or throw.</summary>
internal sealed class FleetRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "fleet";
    private const int MinuteMs = 60_000;
    private const int SampleEveryMs = 5_000;

    /// <summary>A worker pulls every 2 s. One with a longer gap than this has stalled.</summary>
    private const int PullGapMsMax = MinuteMs;

    public static readonly string Key = RandomNumberGenerator.GetHexString(48);

    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private long _startMs;
    private int _killCount;

    private long EndMs => _startMs + ((long)options.Minutes * MinuteMs);

    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var gates = Directory.CreateDirectory(Path.Combine(options.Directory, "gates")).FullName;
        var load = new FleetLoad(cluster, gates, options.Seed);
        await load.PutRoutesAsync();
        await using var network = await FleetNetwork.StartAsync(cluster, _clock, options.Seed);
        var usual = new WorkerStart(default, network.Urls, Key, RunJobs.Database, gates);
        using var fleet = new Fleet(usual, options.Directory);
        _startMs = _clock.NowMs;

        await Task.WhenAll(
            EveryAsync(1_000, firstMs: 0, load.CreateAsync),
            EveryAsync(MinuteMs, firstMs: MinuteMs / 4, _ => fleet.DeployAsync()),
            EveryAsync(2 * MinuteMs, firstMs: MinuteMs * 3 / 4, _ => KillNodeAsync()),
            EveryAsync(MinuteMs, firstMs: MinuteMs, minute => SayAsync(minute + 1, fleet)),
            EveryAsync(SampleEveryMs, firstMs: SampleEveryMs, _ => fleet.SampleAsync()));

        _report.Say($"{options.Minutes} minutes with seed {options.Seed}, and {_killCount} killed nodes");
        await load.JudgeAsync(_report);
        _report.Say($"{network.FaultCount:N0} of {network.RequestCount:N0} requests got a fault");
        var gapMs = fleet.Running.Select(network.SilenceMsOf).Append(network.LongestPullGapMs).Max();
        _report.Say($"the longest gap between two pulls of a worker was {gapMs:N0} ms");
        _report.Require(gapMs <= PullGapMsMax, "a worker has stalled");
        await fleet.StopAndJudgeAsync(_report);
        return await _report.WriteAsync(output);
    }

    /// <summary>Repeats a step until the end of the run. The step gets its number, from 0.</summary>
    private async Task EveryAsync(int everyMs, int firstMs, Func<int, Task> step)
    {
        for (var number = 0; _startMs + firstMs + ((long)number * everyMs) is var atMs && atMs < EndMs; number++)
        {
            await _clock.WaitAsync(atMs);
            await step(number);
        }
    }

    private async Task KillNodeAsync()
    {
        await cluster.WaitReadyAsync();
        await cluster.KillAsync(cluster.Nodes[_killCount++ % cluster.Nodes.Count]);
    }

    private Task SayAsync(int minute, Fleet fleet) => output.WriteLineAsync($"{minute,4} min  {fleet}");
}
