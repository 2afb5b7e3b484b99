using Quartz;

namespace TimeMachine.BenchmarkApplication;

/// <summary>A clustered Quartz.NET. Each timer is a trigger of one durable job.</summary>
internal sealed class QuartzProduct(IScheduler scheduler, Database database) : IProduct
{
    // This is also the default batch size. A fire-ahead window would give larger batches, but start jobs early.
    private const int ThreadCount = 50;

    public string Versions => $"Quartz.NET {Database.VersionOf<IScheduler>()}";

    public static async Task<QuartzProduct> StartAsync(Database database)
    {
        var scheduler = await QuartzSchedulerBuilder.Create(quartz => Configure(quartz, database)).BuildScheduler();
        await scheduler.Start();
        return new QuartzProduct(scheduler, database);
    }

    public Task CreateAsync(string text, DateTimeOffset due) => CreateAsync($"{Guid.NewGuid():N}", text, due);

    public async Task StoreAsync(JobSeries jobs)
    {
        var template = $"{Guid.NewGuid():N}";
        var name = $"md5(({jobs.First} + i)::text)";
        var ticks = $"{jobs.DueAt(0).UtcTicks} + i * {jobs.GapMs * TimeSpan.TicksPerMillisecond}";
        var text = $"replace(convert_from(job_data, 'UTF8'), '{JobSeries.Placeholder}', ({jobs.First} + i)::text)";
        var copies = $"generate_series(0, {jobs.Count - 1}::bigint) i WHERE trigger_name = '{template}'";
        await CreateAsync(template, jobs.TemplateText, Callers.Later());
        await database.RunAsync($"""
            INSERT INTO qrtz_triggers
            SELECT copy.* FROM (SELECT t, i, job_data FROM qrtz_triggers t, {copies}) source,
                jsonb_populate_record(t, jsonb_build_object(
                    'trigger_name', {name}, 'start_time', {ticks}, 'next_fire_time', {ticks},
                    'job_data', convert_to({text}, 'UTF8'))) copy;
            ANALYZE qrtz_triggers (sched_name, trigger_name, trigger_group, next_fire_time);
            INSERT INTO qrtz_simple_triggers
            SELECT copy.* FROM (SELECT t, i FROM qrtz_simple_triggers t, {copies}) source,
                jsonb_populate_record(t, jsonb_build_object('trigger_name', {name})) copy;
            """);
    }

    public async Task TidyAsync()
    {
        await database.RunAsync($"""
            DELETE FROM qrtz_triggers WHERE ctid = ANY (ARRAY(
                SELECT ctid FROM qrtz_triggers
                WHERE trigger_state = 'WAITING' AND next_fire_time < {DateTime.UtcNow.Ticks}
                FOR UPDATE SKIP LOCKED))
            """);
        await database.TidyAsync();
    }

    private static void Configure(IQuartzBuilder quartz, Database database)
    {
        quartz.UseDefaultThreadPool(ThreadCount);
        quartz.ConfigureScheduler(static options =>
        {
            options.GenerateInstanceId = true;

            // This is the minimum. It bounds the time until a trigger of another process is found.
            options.IdleWaitTime = TimeSpan.FromSeconds(1);
        });
        quartz.UsePersistentStore(store =>
        {
            store.UsePostgres(database.ConnectionString);
            store.ProvisionSchema();
            store.ConfigureStore(static options =>
            {
                options.LockOnInsert = false;
                options.DbRetryInterval = TimeSpan.FromSeconds(1);
            });
            store.UseClustering(static options =>
            {
                options.CheckinInterval = IProduct.FailureTimeout / 5;
                options.CheckinMisfireThreshold = IProduct.FailureTimeout - options.CheckinInterval;
            });
        });
    }

    // Without recovery, the running jobs of a killed process would be lost.
    private async Task CreateAsync(string name, string text, DateTimeOffset due) => await scheduler
        .ScheduleJob<TimerJob, string>(text, due, new OneOffJobOptions { Name = name, RequestRecovery = true });

    internal sealed class TimerJob : IJob<string>
    {
        public ValueTask Execute(IJobExecutionContext context, string input, CancellationToken cancellationToken) =>
            new(Handler.RunAsync(input));
    }
}
