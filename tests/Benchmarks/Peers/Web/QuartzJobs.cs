using Microsoft.Data.Sqlite;
using Quartz;

namespace TimeMachine.BenchmarkWeb;

/// <summary>Quartz.NET on SQLite. Each timer is a trigger of one durable job.</summary>
internal sealed class QuartzJobs(IScheduler scheduler) : IJobs
{
    public static string AddTo(IServiceCollection services, string directory, bool usesWal)
    {
        var address = $"Data Source={Path.Combine(directory, "quartz.db")}";
        if (usesWal)
        {
            SwitchToWal(address);
        }

        services.AddQuartz(quartz => quartz.UsePersistentStore(store =>
        {
            store.UseSqlite(address);
            store.ProvisionSchema();
        }));
        services.AddQuartzHostedService();
        services.AddSingleton<IJobs, QuartzJobs>();
        return $"Quartz.NET {IJobs.VersionOf<IScheduler>()}";
    }

    // Without recovery, the running jobs of a killed process would be lost.
    public async Task CreateAsync(string text, DateTimeOffset due) =>
        await scheduler.ScheduleJob<TimerJob, string>(text, due, new OneOffJobOptions { RequestRecovery = true });

    // The file keeps this mode for all connections.
    private static void SwitchToWal(string address)
    {
        using var connection = new SqliteConnection(address);
        connection.Open();
        using var command = new SqliteCommand("PRAGMA journal_mode = WAL", connection);
        command.ExecuteNonQuery();
    }

    internal sealed class TimerJob : IJob<string>
    {
        public ValueTask Execute(IJobExecutionContext context, string input, CancellationToken cancellationToken) =>
            new(Handler.RunAsync(input));
    }
}
