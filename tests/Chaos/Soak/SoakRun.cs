using System.Security.Cryptography;
using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos.Soak;

/// <summary>Runs jobs, schedules and workers for hours, with regular faults. No job may be lost or early, and nothing
/// may grow in the second half.</summary>
internal sealed class SoakRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "soak";

    /// <summary>A run that is too short for this many samples takes more than one a minute.</summary>
    private const int SamplesMin = 20;

    /// <summary>A fault repeats only the attempts that one node had open, for webhooks and for workers.</summary>
    private const int RepeatsPerFaultMax = 512;

    private const int UsualP99MsMax = 100;
    private const int UsualCheckpointSeconds = 180;

    /// <summary>Even a short run has this many checkpoints, so that a leak in them becomes visible.</summary>
    private const int CheckpointsMin = 20;

    private readonly SoakLedger _ledger = new();
    private readonly Report _report = new(Name);
    private readonly List<SoakSample> _samples = [];

    private long LengthMs => options.SoakSeconds * 1_000L;

    /// <summary>Gives the nodes a key, the shortest retention, and in a short run more frequent checkpoints.</summary>
    public static ChaosOptions Adapt(ChaosOptions options)
    {
        var ageSeconds = Math.Clamp(options.SoakSeconds / CheckpointsMin, 1, UsualCheckpointSeconds);
        return options with
        {
            ApiKey = RandomNumberGenerator.GetHexString(48),
            Settings = ["--DatabaseDefaults:FinishedRetentionMinutes=1", $"--Checkpoints:AgeSecondsMax={ageSeconds}"],
        };
    }

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var (load, faults) = (new SoakLoad(options, cluster, _ledger), new SoakFaults(cluster, options.Seed, _report));
        await using var recipient = await Recipient.StartAsync(port: 0, load.ReceiveAsync);
        var startMs = await load.PrepareAsync(recipient.Url);
        using var stop = new CancellationTokenSource();
        var working = load.WorkAsync(stop.Token);
        try
        {
            // The first exception ends the run, so that it is not reported hours later.
            await foreach (var part in Task.WhenEach(
                load.ExpectSchedulesAsync(startMs, stop.Token),
                load.CreateAsync(startMs, stop.Token),
                InjectAsync(faults, startMs, stop.Token),
                SampleAsync(faults.Spared, startMs, stop.Token)))
            {
                await part;
            }

            await new RunClock().WaitAsync(() => _ledger.OpenCount == 0, SoakLedger.LateMsMax);
        }
        finally
        {
            await stop.CancelAsync();
            await working;
        }

        _ledger.GiveUp(long.MaxValue);
        _report.Say($"{_ledger.ArrivedCount:N0} jobs arrived in {options.SoakSeconds} s with seed {options.Seed}, "
            + $"and {_ledger.RepeatCount:N0} deliveries were repeats");
        _report.Require(_ledger.Broken());
        var faultCount = (options.SoakSeconds / options.FaultSeconds) + 1;
        _report.Require(_ledger.RepeatCount <= faultCount * RepeatsPerFaultMax, "too many jobs were repeated");
        _report.Require(
            2 * _samples.Count(static sample => sample.P99Ms > UsualP99MsMax) <= _samples.Count,
            $"most samples have a p99 above {UsualP99MsMax} ms");
        _report.Require(cluster.Nodes.Sum(static node => node.Ends) == faults.EndCount, "a process ended by itself");
        Flatness.Judge(_samples, _report);
        return await _report.WriteAsync(output);
    }

    // Each fault is in the middle of its interval, so the quarters of the run have equally many.
    private async Task InjectAsync(SoakFaults faults, long startMs, CancellationToken token)
    {
        var (everyMs, endMs) = (options.FaultSeconds * 1_000L, startMs + LengthMs);
        for (var atMs = startMs + (everyMs / 2); Math.Max(atMs, SoakLoad.NowMs) < endMs; atMs += everyMs)
        {
            await SoakLoad.WaitAsync(atMs, token);
            await SayAsync(startMs, await faults.InjectAsync());
        }
    }

    private async Task SampleAsync(NodeProcess node, long startMs, CancellationToken token)
    {
        var everyMs = Math.Min(TimeSpan.MillisecondsPerMinute, LengthMs / SamplesMin);
        for (var atMs = startMs + everyMs; atMs <= startMs + LengthMs; atMs += everyMs)
        {
            await SoakLoad.WaitAsync(atMs, token);
            _ledger.GiveUp(SoakLoad.NowMs - SoakLedger.LateMsMax);
            var lateness = _ledger.TakeLateness();
            _samples.Add(SoakSample.Read(node, lateness));
            string[] parts = [$"{lateness.Count} jobs, {lateness}", $"{node.Name}: {_samples[^1]}"];
            await SayAsync(startMs, string.Join("; ", parts.Concat(_ledger.Broken())));
        }
    }

    private Task SayAsync(long startMs, string text) =>
        output.WriteLineAsync($"{Math.Round((SoakLoad.NowMs - startMs) / 1_000.0),5} s  {text}");
}
