using System.Security.Cryptography;
using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos.Soak;

/// <summary>Runs jobs, schedules and workers for hours, with regular faults. No job may be lost or early, and nothing
/// may grow in the second half.</summary>
/// <remarks>A run of two hours has the default checkpoints and log. A shorter one shrinks them in proportion, so it
/// passes through as many checkpoints, merges and segments.</remarks>
internal sealed class SoakRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "soak";
    public const int SegmentMib = 64;

    private const int FullSeconds = 7_200;

    /// <summary>A run that is too short for this many samples takes more than one a minute.</summary>
    private const int SamplesMin = 40;

    private const int JudgeEveryMs = 2_000;

    private readonly SoakLedger _ledger = new();
    private readonly Report _report = new(Name);
    private readonly List<SoakSample> _samples = [];

    private long LengthMs => options.SoakSeconds * 1_000L;

    /// <summary>Gives the nodes a key, the shortest retention, and the checkpoints and log for the run's length.
    /// </summary>
    public static ChaosOptions Adapt(ChaosOptions options) => options with
    {
        ApiKey = RandomNumberGenerator.GetHexString(48),
        Settings =
        [
            "--DatabaseDefaults:FinishedRetentionMinutes=1",
            $"--Checkpoints:AgeSecondsMax={Shrink(180, options)}",
            $"--Log:SegmentMib={Shrink(SegmentMib, options)}",
            $"--Log:BatchMib={Shrink(8, options)}",
            $"--Log:ReserveMib={Shrink(256, options)}",
            $"--Log:RetainMib={Shrink(256, options)}",
            $"--Log:RetainSeconds={Shrink(120, options)}",
        ],
    };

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
                JudgeRepeatsAsync(load, startMs, stop.Token),
                InjectAsync(faults, startMs, stop.Token),
                SampleAsync(faults.Spared, startMs, stop.Token)))
            {
                await part;
            }

            await new RunClock().WaitAsync(() => _ledger.OpenCount == 0);
            await load.JudgeRepeatsAsync(_report);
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
        _report.Require(cluster.Nodes.Sum(static node => node.Ends) == faults.EndCount, "a process ended by itself");
        Flatness.Judge(_samples, _report, Shrink(SegmentMib, options));
        _report.Compare(Slowdown.Omitted, load.OmittedCount, calm: 0);
        var p99sMs = _samples.ConvertAll(static sample => sample.P99Ms);
        Flatness.Compare(Slowdown.P99, p99sMs, _report);
        _report.Compare(Slowdown.UsualP99, Lateness.OfMs(p99sMs).P50Ms, p99sMs.Min());
        return await _report.WriteAsync(output);
    }

    private static int Shrink(int usual, ChaosOptions options) =>
        Math.Min(usual, (int)Math.Ceiling((double)usual * options.SoakSeconds / FullSeconds));

    private async Task JudgeRepeatsAsync(SoakLoad load, long startMs, CancellationToken token)
    {
        while (SoakLoad.NowMs < startMs + LengthMs)
        {
            await Task.Delay(JudgeEveryMs, token);
            await load.JudgeRepeatsAsync(_report);
        }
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
