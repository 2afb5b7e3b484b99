using System.Net;
using Microsoft.Data.Sqlite;
using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Membership;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>A node repeats some failed joins in the same process, so the failed silo must be gone.</summary>
[Extended]
public sealed class FailedJoinTests
{
    private const string Refusal =
        "CREATE TRIGGER refusal BEFORE INSERT ON OrleansMembershipTable BEGIN SELECT RAISE(ABORT, 'no'); END";

    [Fact]
    public async Task A_join_that_is_given_up_closes_all_ports()
    {
        using var place = new NodePlace();
        await using (var first = new RunningNode(place))
        {
            await first.WaitUntilReadyAsync();
        }

        await RefuseNewMembersAsync(place);
        await using var node = new RunningNode(place);
        await WaitForPortAsync(place.Ports[0], PortState.Open);

        Assert.Equal(SiloProcess.Stopped, await node.StopAsync());
        foreach (var port in place.Ports)
        {
            await WaitForPortAsync(port, PortState.Closed);
        }
    }

    private static async Task RefuseNewMembersAsync(NodePlace place)
    {
        var file = Path.Combine(place.Path, place.Name, "cluster.db");
        await using var sql = new SqliteConnection($"Data Source={file};Pooling=False");
        await sql.OpenAsync(TestContext.Current.CancellationToken);
        await using var command = sql.CreateCommand();
        command.CommandText = Refusal;
        await command.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
    }

    private static async Task WaitForPortAsync(int number, PortState expected)
    {
        var port = new IPEndPoint(IPAddress.Loopback, number);
        var poll = new Poll();
        while (await SiloPort.ProbeAsync(port, TestContext.Current.CancellationToken) != expected)
        {
            await poll.PauseAsync($"Port {number} is not {expected}.");
        }
    }
}
