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
    private const string Beat = "UPDATE OrleansMembershipTable SET IAmAliveTime = datetime(IAmAliveTime, '+1 second')";

    [Theory]
    [InlineData("0b0856d")]
    [InlineData("d12d3968")]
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
            await sql.ReadAsync(Beat);
        }

        Assert.Equal(SiloProcess.NeedsDecision, await status);
        Assert.Contains(node.Log.Lines, static line => line.Contains("release (node2)", StringComparison.Ordinal));
        Assert.Empty(await sql.ReadAsync("SELECT Name FROM TimeMachineSecrets WHERE Name LIKE 'protocol%'"));
    }

    [Fact]
    public async Task A_killed_node_of_format_1_only_delays_the_start()
    {
        await using var cluster = new RecordedCluster("0b0856d", "sqlite");
        await new SqlClient(cluster.Sqlite).ReadAsync(Activate);
        var time = new InstantTime();
        var reasons = new List<string>();

        await new OldNodes(cluster.Sqlite, "time-machine", static () => Task.FromResult(0), time)
            .CheckStoppedAsync(reasons.Add, TestContext.Current.CancellationToken);

        Assert.InRange(time.Waits.Sum(static wait => wait.TotalSeconds), 15, 16);
        Assert.Contains("the nodes of the older release", reasons[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(5, 5, true)]
    [InlineData(2, 2, true)]
    [InlineData(5, 6, false)]
    [InlineData(6, 6, false)]
    [InlineData(0, 0, false)]
    public async Task A_running_node_is_old_if_the_plan_stays_below_the_floor(int level, int later, bool isRefused)
    {
        await using var cluster = new RecordedCluster("0d175f1c", "sqlite");
        var sql = new SqlClient(cluster.Sqlite);
        await sql.ReadAsync(Activate);
        var readCount = 0;
        var nodes = new OldNodes(cluster.Sqlite, "time-machine", BeatAndReadAsync, new InstantTime());

        var error = await Record.ExceptionAsync(
            () => nodes.CheckStoppedAsync(static _ => { }, TestContext.Current.CancellationToken));

        Assert.Equal(isRefused, error is not null);
        Assert.Equal(isRefused, error?.Message.Contains("(node2), which work below", StringComparison.Ordinal) == true);

        async Task<int> BeatAndReadAsync()
        {
            await sql.ReadAsync(Beat);
            return ++readCount > 20 ? later : level;
        }
    }
}
