using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;
using TimeMachine.Silo.Sql;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Sql;

/// <summary>Starts a node on a database that it cannot use. The node is stopped as soon as it begins to wait.</summary>
internal static class StartAssert
{
    public static async Task WaitsAsync(SqlDatabase database) =>
        Assert.Contains("trying again", (await RunAsync(database)).Log, StringComparison.Ordinal);

    public static async Task EndsWithStatus2Async(SqlDatabase database, string cause)
    {
        var (status, log) = await RunAsync(database);

        Assert.Contains(cause, log, StringComparison.Ordinal);
        Assert.Contains("TimeMachine:Sql:ConnectionString", log, StringComparison.Ordinal);
        Assert.Equal(SiloProcess.BadConfiguration, status);
    }

    private static async Task<(int Status, string Log)> RunAsync(SqlDatabase database)
    {
        using var place = new NodePlace();
        using var stop = new CancellationTokenSource();
        using var log = new AwaitedLines();
        var provider = database.FilePath is null ? SqlSettings.PostgreSql : SqlSettings.Sqlite;
        var settings = SettingsReader.Read(
            place.Args($"--Sql:Provider={provider}", $"--Sql:ConnectionString={database.ConnectionString}"),
            new Dictionary<string, string>());

        var run = new SiloProcess(settings, log, TimeProvider.System).RunAsync(stop);
        await Task.WhenAny(run, log.SeenAsync("trying again"), log.SeenAsync(" runs; "));
        await stop.CancelAsync();
        return (await run, log.All);
    }
}
