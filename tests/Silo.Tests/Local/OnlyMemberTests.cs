using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A local node depends on nothing in its SQLite file.</summary>
[Extended]
public sealed class OnlyMemberTests : IDisposable
{
    private readonly TmShell _tm = new();

    public OnlyMemberTests() => Suite.Require(OperatingSystem.IsLinux(), "The tests copy and change open files.");

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    /// <summary>The copy lists an active member whose port is open, as after a kill if another program has taken it.
    /// </summary>
    [Fact]
    public async Task A_copy_of_a_running_directory_starts_without_its_members()
    {
        await using var original = await StartWithJobAsync();
        var copy = Path.Combine(_tm.Directory, "copy");
        for (var poll = new Poll(); await CopyAsync(copy) != 0;)
        {
            await poll.PauseAsync("Files keep disappearing during the copy.");
        }

        await using var staging = new LocalApplication(copy);
        await staging.StartAsync();
        await staging.Jobs.RunAsync<Greeting>("ada", Token);

        await staging.WaitForGreetingAsync("Ada");
        Assert.Equal(1L, await QueryAsync($"{copy}/cluster.db", "SELECT count(*) FROM OrleansMembershipTable"));
        Assert.DoesNotContain("Error: ", staging.Log.All + original.Log.All);
        Assert.Contains("scheduled", await _tm.OutputAsync($"job get default greeting ada --local '{Data}'"));
    }

    [Fact]
    public async Task A_file_that_is_damaged_or_locked_while_the_node_runs_is_replaced()
    {
        await using var application = await StartWithJobAsync();
        await QueryAsync($"{Data}/cluster.db", "UPDATE TimeMachineSecrets SET Value = 'other' WHERE Name = 'identity'");
        await application.Log.SeenAsync("The node has written again");

        await using var stranger = new SqliteConnection($"Data Source={Data}/cluster.db;Pooling=false");
        await stranger.OpenAsync(Token);
        await using var exclusive = new SqliteCommand("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE", stranger);
        await exclusive.ExecuteNonQueryAsync(Token);
        application.KillNode();
        await application.Log.SeenAsync("database is locked");
        await application.Jobs.RunAsync<Greeting>("ada", Token);

        await application.WaitForGreetingAsync("Ada");
        await application.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.True(File.Exists($"{Data}/cluster.db.damaged"));
    }

    private static async Task<object?> QueryAsync(string file, string query)
    {
        await using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        await connection.OpenAsync(Token);
        await using var command = Silo.Sql.SqlSchema.Command(connection, transaction: null, query);
        return await command.ExecuteScalarAsync(Token);
    }

    private async Task<int> CopyAsync(string target)
    {
        using var copy = new ChildProcess(
            "bash", ["-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", Data, target], new Dictionary<string, string>());
        return await copy.StatusAsync();
    }

    private async Task<LocalApplication> StartWithJobAsync()
    {
        var application = new LocalApplication(UnpackedDirectory.Create(UnpackedDirectory.OfVersion040, _tm.Directory));
        await application.StartAsync();
        return application;
    }
}
