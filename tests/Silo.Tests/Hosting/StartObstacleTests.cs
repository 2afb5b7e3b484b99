using System.Net;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary><c>may-stop</c> and a drain refuse a node that runs, but could not start again.</summary>
[Extended]
public sealed class StartObstacleTests : IAsyncDisposable
{
    private const string NoSql = "a node that cannot return: on node1, the SQL database";
    private const string NoObstacle = "\"outage_unavoidable\":true";
    private readonly PostgresServer _server = new();
    private readonly NodePlace _place = new();

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _place.Dispose();
    }

    [Fact]
    public async Task While_the_SQL_database_is_down()
    {
        await using var node = await StartAsync(await SettingsOfAsync());

        await _server.StopAsync();

        await WaitForCheckAsync(node, NoSql);
        var (status, text) = await node.Probe.SendAsync(HttpMethod.Post, "/cluster/nodes/node1/drain", "{}");
        Assert.Equal(HttpStatusCode.Conflict, status);
        Assert.Contains(NoSql, text);
        Assert.DoesNotContain("certificates", (await node.Probe.GetAsync("/cluster/health")).Text);

        await _server.StartAgainAsync();
        await WaitForCheckAsync(node, NoObstacle);
    }

    [Theory]
    [InlineData("ALLOW_CONNECTIONS false")]
    [InlineData("SET default_transaction_read_only = on")]
    public async Task While_only_the_open_connections_to_the_SQL_database_work(string change)
    {
        await using var node = await StartAsync(await SettingsOfAsync());

        await new SqlClient(PostgresServer.At($"127.0.0.1:{_server.Port}")).ReadAsync($"ALTER DATABASE test1 {change}");

        await WaitForCheckAsync(node, NoSql);
    }

    [Fact]
    public async Task While_the_file_of_the_encryption_key_is_missing()
    {
        var file = Path.Combine(_place.Path, "encryption.key");
        await File.WriteAllTextAsync(file, Convert.ToBase64String(new byte[32]), TestContext.Current.CancellationToken);
        await using var node = await StartAsync($"--Encryption:KeyFile={file}");

        File.Move(file, file + ".away");
        await WaitForCheckAsync(node, "cannot return: on node1, TimeMachine:Encryption:KeyFile");

        File.Move(file + ".away", file);
        await WaitForCheckAsync(node, NoObstacle);
    }

    private static Task WaitForCheckAsync(RunningNode node, string part) =>
        node.Probe.WaitForAsync("/cluster/nodes/node1/may-stop", static () => false, part);

    private async Task<string[]> SettingsOfAsync()
    {
        var database = await _server.CreateDatabaseAsync();
        return ["--Sql:Provider=postgresql", $"--Sql:ConnectionString={database.ConnectionString}"];
    }

    private async Task<RunningNode> StartAsync(params string[] settings)
    {
        var node = new RunningNode(_place, settings);
        await node.WaitForNewestLevelAsync();
        await WaitForCheckAsync(node, NoObstacle);
        return node;
    }
}
