using System.Diagnostics;
using System.Globalization;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Lateness.Lanes;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Together;

namespace TimeMachine.Simulation.Tests.Runner;

/// <summary>The short form of the simulation: ordinary seeds of the real cluster.</summary>
public sealed class NodeRunTests
{
    private const int SeedCount = 8;

    [Fact]
    public void Ordinary_seeds_break_no_promise()
    {
        var lines = new List<string>();

        var totals = new SeedRunner(() => new NodeSetup(), 2, lines.Add).Run(1, SeedCount, double.MaxValue);

        Assert.True(totals.Violations.Count == 0, string.Join('\n', lines));
        Assert.Equal(SeedCount, totals.SeedCount);
        Assert.True(totals.EventCountLeast >= 20_000);
        Assert.True(totals.Counters[RunFigures.Jobs] >= 500 * SeedCount);
        Assert.Equal(SeedCount, totals.Counters[Counter.Reach("runs of a useful size")]);
    }

    [Fact]
    public void A_third_of_the_ordinary_seeds_use_all_features_together()
    {
        var setup = new NodeSetup();

        var count = Enumerable.Range(1, 3_000).Count(seed => setup.ForSeed((ulong)seed) is TogetherSetup);

        Assert.InRange(count, 980, 1_020);
    }

    [Fact]
    public void The_ordinary_seeds_have_each_kind_of_bad_lane()
    {
        var setup = new NodeSetup();

        var seeds = Enumerable.Range(1, 2_000).Select(seed => (ulong)seed);
        var cases = seeds.Where(seed => setup.ForSeed(seed) is LanesSetup).Select(LanesSetup.CaseNumberOf);

        Assert.Equal(LanesSetup.CaseCount, cases.Distinct().Count());
    }

    [Fact, Long]
    public void A_run_with_lossy_links_judges_the_lateness_of_leases_and_lanes()
    {
        // Seed 10 has workers and lanes.
        var drawn = new SimRun(seed: 10, new NodeSetup()).Swarm;
        var lossy = drawn with { UsualLink = drawn.UsualLink with { LossPpm = 5_000 } };

        var result = new SimRun(new World(seed: 10), new NodeSetup(), lossy).Execute();

        Assert.Empty(result.Violations);
        Assert.True(result.Counters[Counter.Judged("lease-late")] > 0);
        Assert.True(result.Counters[Counter.Judged("lane-late")] > 0);
    }

    [Theory, Long]
    [InlineData(13, "jobs lost as a recovery announced")]
    [InlineData(52, "plans repaired")]
    [InlineData(65, "covered log records damaged")]
    public void Some_ordinary_seeds_survive_a_disaster(ulong seed, string figure)
    {
        var result = SeedRunner.RunOne(seed, new NodeSetup());

        Assert.Empty(result.Violations);
        Assert.True(result.Counters[CounterCatalog.All.Single(counter => counter.Name == figure)] > 0);
    }

    [Fact, Extended]
    public void A_repeated_report_does_not_end_a_newer_version_of_a_debounced_job()
    {
        // These seeds have workers and debounced jobs. Any change of the product alters which of them has the repeat.
        ulong[] seeds = [14, 10, 34, 102, 106, 170, 194];
        CounterCatalog.LoadFrom(typeof(NodeSetup).Assembly);
        var repeats = CounterCatalog.All.Single(counter => counter.Name == "report repeated after a debounce");

        var result = seeds.Select(static seed => SeedRunner.RunOne(seed, new NodeSetup()))
            .FirstOrDefault(each => each.Violations.Count > 0 || each.Counters[repeats] > 0);

        Assert.NotNull(result);
        Assert.Empty(result.Violations);
    }

    /// <summary>Consecutive seeds have different faults, so these have all.</summary>
    [Fact, Long]
    public void Jobs_arrive_on_time_under_each_lasting_fault()
    {
        var lines = new List<string>();

        var totals = new SeedRunner(() => new LatenessSetup(), 2, lines.Add).Run(1, 8, double.MaxValue);

        Assert.True(totals.Violations.Count == 0, string.Join('\n', lines));
        var judged = CounterCatalog.All.Single(counter => counter.Name == "judged: late-after-fault");
        Assert.True(totals.Counters[judged] > 1_000);
    }

    [Fact, Long]
    public void Healthy_lanes_are_on_time_beside_each_kind_of_bad_lane()
    {
        var lines = new List<string>();

        var totals = new SeedRunner(() => new LanesSetup(), 2, lines.Add).Run(1, LanesSetup.CaseCount, double.MaxValue);

        Assert.True(totals.Violations.Count == 0, string.Join('\n', lines));
        var judged = CounterCatalog.All.Single(counter => counter.Name == "judged: late-beside-lanes");
        Assert.Equal(LanesSetup.CaseCount, totals.Counters[judged]);
    }

    [Fact, Long]
    public void The_grains_keep_their_promises_under_faults_and_run_alike()
    {
        var lines = new List<string>();

        var totals = new SeedRunner(() => new FrontSetup(), 2, lines.Add).Run(1, 3, double.MaxValue);
        var first = SeedRunner.RunOne(4, new FrontSetup());
        var second = SeedRunner.RunOne(4, new FrontSetup());
        totals.Add(first, busySeconds: 0);

        Assert.Empty(first.Violations);
        Assert.True(totals.Violations.Count == 0, string.Join('\n', lines));
        Assert.All(
            CounterCatalog.All.Where(counter => counter.Name.StartsWith("judged: front-", StringComparison.Ordinal)),
            counter => Assert.True(totals.Counters[counter] > 0, counter.Name));
        Assert.Equal(first.TraceHash, second.TraceHash);
    }

    [Fact]
    public void A_continuation_on_the_thread_pool_is_a_violation()
    {
        var world = new World(seed: 1);
        var tasks = new SimTasks(world);
        var other = new Thread(() => tasks.Post(_ => { }, null));

        other.Start();
        other.Join();
        world.CheckEnd();

        Assert.Equal("left-thread", Assert.Single(world.Violations).Checker);
    }

    [Fact, Long]
    public void Ordinary_seeds_over_the_products_own_files_break_no_promise_and_run_alike()
    {
        var lines = new List<string>();

        var first = new SeedRunner(() => new NodeSetup(hasFiles: true), 2, lines.Add).Run(1, 2, double.MaxValue);
        var second = SeedRunner.RunOne(3, new NodeSetup(hasFiles: true));
        var third = SeedRunner.RunOne(3, new NodeSetup(hasFiles: true));
        first.Add(second, busySeconds: 0);

        Assert.Empty(second.Violations);
        Assert.True(first.Violations.Count == 0, string.Join('\n', lines));
        Assert.True(first.EventCountLeast >= 20_000);
        Assert.Equal(second.TraceHash, third.TraceHash);
    }

    [Fact, Extended]
    public void The_same_seed_gives_the_same_run_in_fresh_and_used_memory_and_in_another_process()
    {
        const ulong seed = 101;
        var memory = new WorldMemory();
        SeedRunner.RunOne(seed + 1, new NodeSetup(), memory);

        var first = SeedRunner.RunOne(seed, new NodeSetup());
        var second = SeedRunner.RunOne(seed, new NodeSetup(), memory, _ => { });

        Assert.Equal(first.TraceHash, second.TraceHash);
        Assert.Equal(first.EventCount, second.EventCount);
        Assert.Contains($"trace hash {first.TraceHash:x16}", LastLineOfAnotherProcess(seed), StringComparison.Ordinal);
    }

    private static string LastLineOfAnotherProcess(ulong seed)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true };
        start.ArgumentList.Add(typeof(Simulator).Assembly.Location);
        start.ArgumentList.Add("--seed");
        start.ArgumentList.Add(seed.ToString(CultureInfo.InvariantCulture));
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return output.TrimEnd().Split('\n')[^1];
    }
}
