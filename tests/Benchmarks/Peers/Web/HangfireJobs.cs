using Hangfire;
using Hangfire.Storage.SQLite;

namespace TimeMachine.BenchmarkWeb;

/// <summary>Hangfire with the storage Hangfire.Storage.SQLite.</summary>
internal sealed class HangfireJobs(IBackgroundJobClient client) : IJobs
{
    private const int PoolThreads = 64;

    public static string AddTo(IServiceCollection services, string directory, bool pollsOften)
    {
        // A create blocks its thread.
        ThreadPool.SetMinThreads(PoolThreads, PoolThreads);
        var storage = new SQLiteStorageOptions();
        if (pollsOften)
        {
            storage.QueuePollInterval = TimeSpan.FromMilliseconds(500);
        }

        services.AddHangfire(hangfire => hangfire
            .SetDataCompatibilityLevel(CompatibilityLevel.Version_180)
            .UseSimpleAssemblyNameTypeSerializer()
            .UseRecommendedSerializerSettings()
            .UseSQLiteStorage(Path.Combine(directory, "hangfire.db"), storage));
        services.AddHangfireServer(server =>
        {
            if (pollsOften)
            {
                server.SchedulePollingInterval = TimeSpan.FromMilliseconds(100);
            }
        });
        services.AddSingleton<IJobs, HangfireJobs>();
        return $"Hangfire {IJobs.VersionOf<JobStorage>()}, Hangfire.Storage.SQLite {IJobs.VersionOf<SQLiteStorage>()}";
    }

    public Task CreateAsync(string text, DateTimeOffset due)
    {
        client.Schedule(() => Handler.RunAsync(text), due);
        return Task.CompletedTask;
    }
}
