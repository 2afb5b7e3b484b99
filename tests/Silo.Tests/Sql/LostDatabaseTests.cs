using System.Text;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Sql;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Sql;

/// <summary>A whole node that loses its SQL database.</summary>
[Extended]
public sealed class LostDatabaseTests : IDisposable
{
    private const string ReadKey = "SELECT Value FROM TimeMachineSecrets WHERE Name = 'routes'";

    private const string DropAll = """
        BEGIN IMMEDIATE; DROP TABLE OrleansMembershipTable; DROP TABLE OrleansMembershipVersionTable;
        DROP TABLE OrleansStorage; DROP TABLE OrleansQuery; DROP TABLE TimeMachineSchema; DROP TABLE TimeMachineSecrets;
        COMMIT
        """;

    private readonly NodePlace _place = new();
    private readonly SqlClient _sql;

    public LostDatabaseTests() => _sql = new SqlClient(new SqlDatabase(new SqlSettings
    {
        ConnectionString = $"Data Source={Path.Combine(_place.Path, _place.Name, "cluster.db")}",
    }));

    public void Dispose() => _place.Dispose();

    [Fact]
    public async Task A_running_node_writes_it_again_and_a_stopped_one_needs_a_setting_and_the_key()
    {
        var key = await RunAndLoseAsync();
        var keyFile = Path.Combine(_place.Path, "saved.key");
        await _sql.ReadAsync(DropAll);

        Assert.Contains("Sql:Rebuild=true", await RefusalAsync(), StringComparison.Ordinal);
        Assert.Contains("routes: shop/signed.", await RefusalAsync("--Sql:Rebuild=true"), StringComparison.Ordinal);
        Assert.Empty(await _sql.ReadAsync("SELECT name FROM sqlite_schema"));
        var copy = Encoding.UTF8.GetString(ClusterCopy.Read(_place.DataDirectory)!.Encode());
        Assert.DoesNotContain(key.Split('+').MaxBy(static part => part.Length)!, copy, StringComparison.Ordinal);

        await File.WriteAllTextAsync(keyFile, key, TestContext.Current.CancellationToken);
        await using var node = new RunningNode(_place, "--Sql:Rebuild=true", $"--Encryption:KeyFile={keyFile}");
        await node.WaitUntilReadyAsync();
        Assert.Equal([key], await _sql.ReadAsync(ReadKey));
        await node.Probe.WaitForAsync("/route/shop/signed", static () => false);
    }

    [Fact]
    public async Task The_copy_on_a_disk_stays_readable()
    {
        const string Json = """
            {"Identity":"aWQ=","Plan":{"Revision":4,"VNodeCount":64,"FormedBy":"node1"},"MembershipVersion":9,
            "DefaultKey":{"KeyId":"a2V5","Revision":7,"RouteCount":1,"Routes":["shop/hook"]}}
            """;
        Directory.CreateDirectory(_place.DataDirectory);
        ClusterCopy.Write(_place.DataDirectory, Encoding.UTF8.GetBytes(Json));

        var copy = ClusterCopy.Read(_place.DataDirectory)!;

        Assert.Equal(("aWQ=", 4, 9L), (copy.Identity, copy.Plan.Revision, copy.MembershipVersion));
        Assert.Equal(("a2V5", 7L, 1), (copy.DefaultKey.KeyId, copy.DefaultKey.Revision, copy.DefaultKey.RouteCount));
        Assert.Equal(["shop/hook"], copy.DefaultKey.Routes);
        var file = Path.Combine(_place.DataDirectory, "cluster");
        var bytes = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(file, bytes, TestContext.Current.CancellationToken);
        Assert.Null(ClusterCopy.Read(_place.DataDirectory));
    }

    /// <returns>The default key.</returns>
    private async Task<string> RunAndLoseAsync()
    {
        await using var node = new RunningNode(_place);
        await node.WaitUntilReadyAsync();
        await PutRouteAsync(node, "signed", $"\"whsec_{Convert.ToBase64String(new byte[24])}\"");
        await PutRouteAsync(node, "plain", secrets: "");
        var key = Assert.Single(await _sql.ReadAsync(ReadKey))!;

        await _sql.ReadAsync(DropAll);

        await node.Probe.WaitForAsync("/metrics", static () => false, "timemachine_sql_repairs_total 1\n");
        Assert.Equal([key], await _sql.ReadAsync(ReadKey));
        Assert.Equal(SiloProcess.Stopped, await node.StopAsync());
        return key;
    }

    private static async Task PutRouteAsync(RunningNode node, string id, string secrets)
    {
        await node.Probe.SendPatientlyAsync(
            HttpMethod.Put,
            $"/route/shop/{id}",
            $$"""{"webhook_url":"https://shop.example/","secrets":[{{secrets}}]}""");
    }

    private async Task<string> RefusalAsync(params string[] settings)
    {
        await using var node = new RunningNode(_place, settings);
        Assert.Equal(SiloProcess.NeedsDecision, await node.StatusAsync());
        return string.Join('\n', node.Log.Lines);
    }
}
