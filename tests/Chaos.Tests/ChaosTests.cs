namespace TimeMachine.Chaos.Tests;

/// <summary>The short form of the long runs: nodes as processes, and little load. It judges the order of events alone;
/// how long something took is for the long runs.</summary>
[Collection(OneCluster.Name)]
public sealed class ChaosTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-chaos-").FullName;

    [Fact, Long]
    public async Task Schedules_lose_and_double_nothing_when_a_leader_is_killed()
    {
        using var output = new StringWriter();
        var options = new ChaosOptions
        {
            VNodes = 12,
            Jobs = 24,
            Seconds = 6,
            FirstPort = FreePorts.First(),
            Directory = _directory,
        };

        var isGood = await Runs.All[SchedulesRun.Name](options, output);

        Assert.True(isGood, output.ToString());
    }

    /// <summary>The cluster of processes in the basic suite.</summary>
    [Fact]
    public Task Three_nodes_lose_no_job_and_send_none_early_when_one_is_killed() =>
        No_acknowledged_job_is_lost_or_early("kill");

    [Fact, Extended]
    public Task A_rolling_upgrade_loses_no_job_and_sends_none_early() =>
        No_acknowledged_job_is_lost_or_early("upgrade");

    [Theory, Long]
    [InlineData("all")]
    public async Task No_acknowledged_job_is_lost_or_early(string fault)
    {
        using var output = new StringWriter();
        var options = new ChaosOptions
        {
            VNodes = 12,
            TriggersPerSecond = 40,
            CreatesPerSecond = 20,
            Seconds = 12,
            FirstPort = FreePorts.First(),
            Directory = _directory,
        };

        var isGood = await new ChaosRun(options, output).RunAsync(fault);

        Assert.True(isGood, output.ToString());
    }

    [Fact, Long]
    public async Task A_backup_is_restored_into_a_cluster_of_another_size()
    {
        using var output = new StringWriter();
        var options = new ChaosOptions
        {
            Nodes = 1,
            Jobs = 2_000,
            TriggersPerSecond = 100,
            Seconds = 4,
            FirstPort = FreePorts.First(),
            Directory = _directory,
        };
        using var cluster = await ChaosCluster.StartAsync(options);

        var isGood = await new BackupRun(options, cluster, FreePorts.First(), output).RunAsync();

        Assert.True(isGood, output.ToString());
    }

    public void Dispose()
    {
        TestOutput.KeepNodeLogs(_directory);
        Directory.Delete(_directory, recursive: true);
    }
}
