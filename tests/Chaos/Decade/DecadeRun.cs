using System.Diagnostics;
using TimeMachine.Chaos.Soak;
using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos.Decade;

/// <summary>Three nodes pass ten years, a quarter at a time. No job may be lost or early, the cluster must heal by
/// itself after each fault, and nothing may grow in the second half.</summary>
internal sealed class DecadeRun
{
    public const string Name = "decade";

    /// <summary>Few vnodes keep the run short, because a scrub needs one step of the clocks for each.</summary>
    public const int VNodes = 4;

    /// <summary>Each erasure overwrites the whole log.</summary>
    public const int SegmentMib = 8;

    private static readonly string[] SmallLog =
        [$"--Log:SegmentMib={SegmentMib}", "--Log:ReserveMib=16", "--Log:RetainMib=16", "--Log:BatchMib=2"];

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Report _report = new(Name);
    private readonly List<DecadeSample> _samples = [];
    private readonly AgingCluster _aging;
    private readonly DecadeLoad _load;
    private readonly DecadeFaults _faults;
    private readonly TextWriter _output;
    private readonly int _quarterCount;

    private DecadeRun(ChaosOptions options, AgingCluster aging, Certificates certificates, TextWriter output)
    {
        _aging = aging;
        _output = output;
        _quarterCount = (options.Rounds ?? 10) * Calendar.QuartersPerYear;
        _load = new DecadeLoad(aging, _quarterCount, options.Seed);
        _faults = new DecadeFaults(aging, _load, certificates, options.Seed);
    }

    /// <returns>Whether all checks passed.</returns>
    public static async Task<bool> RunAsync(ChaosOptions options, TextWriter output)
    {
        var calendar = new Calendar();
        using var certificates = new Certificates(calendar);
        var adapted = options with
        {
            VNodes = VNodes,
            LimitMib = options.LimitMib ?? 512,
            Settings = ["--Node:ExpectedNodes=3", .. SmallLog, .. certificates.Settings],
        };
        using var cluster = await ChaosCluster.StartAsync(adapted, hasMachines: true);
        return await new DecadeRun(options, new AgingCluster(cluster, calendar), certificates, output).RunAsync();
    }

    private async Task<bool> RunAsync()
    {
        await using var recipient = await Recipient.StartAsync(port: 0, _load.ReceiveAsync);
        await _load.PrepareAsync(recipient.Url);
        await PassYearsAsync();
        await _load.CheckTenantsAsync();
        _load.Judge(_report);
        Flatness.Judge(_samples, DecadeSample.Quantities, _report);
        Flatness.Compare(Slowdown.Start, _faults.StartsMs, _report);
        await VerifyDisksAsync();

        await new LongHistory(_aging, _faults, _report).RunAsync();
        var endCount = _aging.Cluster.Nodes.Sum(static node => node.Ends);
        _report.Require(endCount == _faults.EndCount, "a process ended by itself");
        _report.Say($"the run took {_watch.Elapsed.TotalMinutes:F1} minutes");
        return await _report.WriteAsync(_output);
    }

    private async Task PassYearsAsync()
    {
        using var stop = new CancellationTokenSource();
        var working = _load.WorkAsync(stop.Token);
        try
        {
            for (var quarter = 1; quarter <= _quarterCount; quarter++)
            {
                await PassQuarterAsync(quarter);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await working;
        }
    }

    private async Task PassQuarterAsync(int quarter)
    {
        await _load.StoreAsync(quarter);
        await _load.VisitAsTenantAsync(quarter);
        var lastMs = _aging.Calendar.NowMs;
        _aging.Pass(_aging.Calendar.StartOf(quarter) - lastMs);
        await _load.AwaitJobsAsync(quarter);
        await _aging.SettleAsync(lastMs);
        await _load.CheckRetentionAsync(quarter);
        _report.Require(_load.HasRunSince(lastMs), $"the schedule did not run in quarter {quarter}");
        _samples.Add(await DecadeSample.ReadAsync(_aging.Cluster));
        var fault = await _faults.InjectAsync(quarter);
        var seconds = _watch.Elapsed.TotalSeconds;
        await _output.WriteLineAsync($"{seconds,5:F0} s  quarter {quarter}: {_samples[^1]}; {fault}");
    }

    private async Task VerifyDisksAsync()
    {
        foreach (var node in _aging.Cluster.Nodes)
        {
            using var tool = new ToolProcess(["node", "verify", Path.Combine(node.Directory, "raft")]);
            _report.Require(await tool.EndAsync() == 0, $"the disk of {node.Name} is damaged");
        }
    }
}
