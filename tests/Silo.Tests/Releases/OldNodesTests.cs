using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Sql;
using TimeMachine.Silo.Tests.Hosting;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>A start on the SQL database of format 1, whose second node is still an active member.</summary>
public sealed class OldNodesTests
{
    private const string Activate = "UPDATE OrleansMembershipTable SET Status = 3 WHERE SiloName = 'node2'";

    [Fact]
    public async Task A_node_refuses_to_start_beside_a_running_node_of_format_1()
    {
        await using var cluster = new RecordedCluster("0b0856d", "sqlite");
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
        Assert.Contains(node.Log.Lines, static line => line.Contains("format 1 (node2)", StringComparison.Ordinal));
        Assert.Empty(await sql.ReadAsync("SELECT Name FROM TimeMachineSecrets"));
    }

    [Fact]
    public async Task A_killed_node_of_format_1_only_delays_the_start()
    {
        await using var cluster = new RecordedCluster("0b0856d", "sqlite");
        await new SqlClient(cluster.Sqlite).ReadAsync(Activate);
        var time = new InstantTime();

        await new OldNodes(cluster.Sqlite, "time-machine", time)
            .CheckStoppedAsync(TestContext.Current.CancellationToken);

        Assert.InRange(time.Waits.Sum(static wait => wait.TotalSeconds), 15, 16);
    }
}
