using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Sql;
using TimeMachine.Silo.Tests.Hosting;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>A start on the SQL database of an old release, whose second node is still an active member.</summary>
[Extended]
public sealed class OldNodesTests
{
    private const string Activate = "UPDATE OrleansMembershipTable SET Status = 3 WHERE SiloName = 'node2'";

    [Theory]
    [InlineData("0b0856d")]
    [InlineData("d12d3968")]
    [InlineData("27c42cc3")]
    [InlineData("0d175f1c")]
    public async Task A_node_refuses_to_start_beside_a_running_node_of_an_old_release(string release)
    {
        await using var cluster = new RecordedCluster(release, "sqlite");
        var sql = new SqlClient(cluster.Sqlite);
        await sql.ReadAsync(Activate);
        using var place = new NodePlace();
        await using var node = new RunningNode(place, cluster.Sql);

        var status = node.StatusAsync();
        using var heartbeats = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!status.IsCompleted && await heartbeats.WaitForNextTickAsync(TestContext.Current.CancellationToken))
        {
            await sql.ReadAsync("UPDATE OrleansMembershipTable SET IAmAliveTime = datetime(IAmAliveTime, '+1 second')");
        }

        Assert.Equal(SiloProcess.NeedsDecision, await status);
        Assert.Contains(node.Log.Lines, static line => line.Contains("release (node2)", StringComparison.Ordinal));
        Assert.Empty(await sql.ReadAsync($"SELECT Name FROM TimeMachineSecrets WHERE Name = '{OldNodes.FloorMark}'"));
    }

    [Fact]
    public async Task A_killed_node_of_format_1_only_delays_the_start()
    {
        await using var cluster = new RecordedCluster("0b0856d", "sqlite");
        await new SqlClient(cluster.Sqlite).ReadAsync(Activate);
        var time = new InstantTime();

        await new OldNodes(cluster.Sqlite, "time-machine", time)
            .CheckStoppedAsync(planLevel: 0, TestContext.Current.CancellationToken);

        Assert.InRange(time.Waits.Sum(static wait => wait.TotalSeconds), 15, 16);
    }

    [Fact]
    public async Task A_running_node_of_the_last_release_delays_no_start()
    {
        await using var cluster = new RecordedCluster("92d50e15", "sqlite");
        await new SqlClient(cluster.Sqlite).ReadAsync(Activate);
        var time = new InstantTime();

        await new OldNodes(cluster.Sqlite, "time-machine", time)
            .CheckStoppedAsync(planLevel: 6, TestContext.Current.CancellationToken);

        Assert.Empty(time.Waits);
    }
}
