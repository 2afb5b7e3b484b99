using Hangfire;
using Hangfire.PostgreSql;

namespace TimeMachine.BenchmarkApplication;

/// <summary>Hangfire with the storage Hangfire.PostgreSql.</summary>
internal sealed class HangfireProduct : IProduct, IDisposable
{
    // If due jobs name their queue, one transaction enqueues 1,000. Otherwise each job needs several transactions.
    private const string Queue = "default";
    private const int WorkerCount = 20;
    private const int PoolThreads = 100;
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(100);
    private readonly Database _database;
    private readonly BackgroundJobClient _client;
    private readonly BackgroundJobServer _server;

    public HangfireProduct(Database database)
    {
        // A create blocks its thread.
        ThreadPool.SetMinThreads(PoolThreads, PoolThreads);
        var storage = new PostgreSqlStorageOptions
        {
            // The scheduler wakes a worker of its own process. Long polling costs more CPU, and is not faster here.
            QueuePollInterval = TimeSpan.FromMilliseconds(500),
            UseSlidingInvisibilityTimeout = true,
            InvisibilityTimeout = IProduct.FailureTimeout,
            DistributedLockTimeout = IProduct.FailureTimeout,
        };
        GlobalConfiguration.Configuration
            .SetDataCompatibilityLevel(CompatibilityLevel.Version_180)
            .UseSimpleAssemblyNameTypeSerializer()
            .UseRecommendedSerializerSettings()
            .UsePostgreSqlStorage(options => options.UseNpgsqlConnection(database.ConnectionString), storage);

        // This filter would write and read more rows for each job.
        GlobalJobFilters.Filters.Remove<CaptureCultureAttribute>();
        _database = database;
        _client = new BackgroundJobClient();
        _server = new BackgroundJobServer(
            new BackgroundJobServerOptions { WorkerCount = WorkerCount, SchedulePollingInterval = PollPause });
    }

    public string Versions =>
        $"Hangfire {Database.VersionOf<JobStorage>()}, Hangfire.PostgreSql {Database.VersionOf<PostgreSqlStorage>()}";

    public Task CreateAsync(string text, DateTimeOffset due)
    {
        Create(text, due);
        return Task.CompletedTask;
    }

    // Hangfire itself also rounds a job's score down to whole seconds.
    public Task StoreAsync(JobSeries jobs)
    {
        var template = Create(jobs.TemplateText, Callers.Later());
        return _database.RunAsync($"""
            SET search_path = hangfire;
            CREATE TEMPORARY TABLE copies AS
            SELECT nextval('job_id_seq') AS job_id, nextval('state_id_seq') AS state_id,
                ({jobs.First} + i)::text AS number, {jobs.FirstDueMs} + i * {jobs.GapMs} AS due_ms
            FROM generate_series(0, {jobs.Count - 1}::bigint) i;
            INSERT INTO job (id, stateid, statename, createdat, invocationdata, arguments)
            SELECT job_id, state_id, statename, createdat,
                replace(invocationdata::text, '{JobSeries.Placeholder}', number)::jsonb,
                replace(arguments::text, '{JobSeries.Placeholder}', number)::jsonb
            FROM job, copies WHERE id = {template};
            INSERT INTO state (id, jobid, name, createdat, data)
            SELECT state_id, job_id, name, createdat, data || jsonb_build_object('EnqueueAt', due_ms::text)
            FROM state, copies WHERE jobid = {template};
            INSERT INTO "set" (key, score, value)
            SELECT 'schedule', due_ms / 1000, '{Queue}:' || job_id FROM copies;
            """);
    }

    public async Task TidyAsync()
    {
        await _database.RunAsync("""
            DELETE FROM hangfire."set" WHERE id IN (
                SELECT id FROM hangfire."set" WHERE score < extract(epoch FROM now()) FOR UPDATE SKIP LOCKED);
            DELETE FROM hangfire.jobqueue WHERE id IN (
                SELECT id FROM hangfire.jobqueue WHERE fetchedat IS NULL FOR UPDATE SKIP LOCKED);
            """);
        await _database.TidyAsync();
    }

    public void Dispose() => _server.Dispose();

    private string Create(string text, DateTimeOffset due) =>
        _client.Schedule(Queue, () => Handler.RunAsync(text), due);
}
