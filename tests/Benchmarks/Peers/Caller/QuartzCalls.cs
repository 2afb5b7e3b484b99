using Microsoft.Data.Sqlite;
using Quartz;
using static TimeMachine.BenchmarkCaller.Sample;

namespace TimeMachine.BenchmarkCaller;

/// <summary>Quartz.NET on SQLite with WAL. Each timer is a trigger of one durable job, and a tag is a group.</summary>
internal sealed class QuartzCalls(Sample sample, IScheduler scheduler) : IProduct
{
    private static readonly SemaphoreSlim Handled = new(0);

    // Without recovery, the running jobs of a killed process would be lost.
    private readonly IJobDetail _job = JobBuilder.Create<Work>().WithIdentity("work").StoreDurably().RequestRecovery()
        .DisallowConcurrentExecution(sample.Operation == "backlog-lane").Build();

    private bool IsByCustomer => sample.Operation is "search" or "cancel-all";

    public static async Task<QuartzCalls> CreateAsync(Sample sample)
    {
        await using (var connection = new SqliteConnection(sample.Sqlite))
        {
            await connection.OpenAsync();
            await using var command = new SqliteCommand("PRAGMA journal_mode = WAL", connection);
            await command.ExecuteNonQueryAsync();
        }

        var builder = QuartzSchedulerBuilder.Create(quartz => quartz.UsePersistentStore(store =>
        {
            store.UseSqlite(sample.Sqlite);
            store.ProvisionSchema();
        }));
        return new QuartzCalls(sample, await builder.BuildScheduler());
    }

    public async Task<Operation> PrepareAsync()
    {
        await scheduler.AddJob(_job);
        if (sample.Operation is "backlog" or "backlog-lane")
        {
            await StoreAsync(0, sample.Count, static () => DateTimeOffset.UtcNow);
            return Operation.Backlog(async () => await scheduler.Start(), Handled);
        }

        await scheduler.Start();
        return sample.Operation switch
        {
            "schedule" => Operation.Of(async n => await scheduler.ScheduleJob(TriggerOf(n, Later()).Build())),
            "batch" => Operation.Of(n => StoreAsync(n * BatchJobs, BatchJobs, Later), BatchJobs),
            "repeat" => Operation.Of(n => SetAsync(TriggerOf(n % Schedules, Later()).WithCronSchedule("0 0 3 1 7 ?"))),
            "to-handler" => Operation.Of(async n =>
            {
                await scheduler.ScheduleJob(TriggerOf(n, DateTimeOffset.UtcNow).Build());
                await Handled.WaitAsync();
            }),
            _ => await PrepareStoredAsync(),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await scheduler.Shutdown(waitForJobsToComplete: true);
        while (Handled.CurrentCount > 0)
        {
            await Handled.WaitAsync();
        }
    }

    private static GroupMatcher<TriggerKey> JobsOf(int customer) =>
        GroupMatcher<TriggerKey>.GroupEquals(CustomerOf(customer * CustomerJobs));

    private async Task<Operation> PrepareStoredAsync()
    {
        await StoreAsync(0, sample.Count * (IsByCustomer ? CustomerJobs : 1), Later);
        return sample.Operation switch
        {
            "get" => Operation.Expecting(true, async n => await scheduler.GetTrigger(KeyOf(n)) is not null),
            "move" => Operation.Of(async n => await scheduler.RescheduleJob(KeyOf(n), TriggerOf(n, Later()).Build())),
            "cancel" => Operation.Expecting(true, async n => await scheduler.UnscheduleJob(KeyOf(n))),
            "set" => Operation.Of(n => SetAsync(TriggerOf(n, Later()))),
            "first-page" => Operation.Expecting(
                PageJobs, async _ => (await scheduler.QueryTriggers(new() { Take = PageJobs })).Items.Count),
            "search" => Operation.Expecting(
                CustomerJobs, async n => (await scheduler.QueryTriggers(new() { Group = JobsOf(n) })).Items.Count),
            "count" => Operation.Expecting(sample.Count, async _ => (await scheduler.QueryTriggers(
                new() { Group = JobsOf(0), Take = 0, IncludeTotalCount = true })).TotalCount),
            "cancel-all" => Operation.Expecting(
                CustomerJobs, async n => (await scheduler.UnscheduleJobs(JobsOf(n))).Count),
            _ => throw new InvalidOperationException($"Unknown operation: {sample.Operation}"),
        };
    }

    private TriggerKey KeyOf(int number) => new(IdOf(number), CustomerOf(IsByCustomer ? number : 0));

    private TriggerBuilder<IJob> TriggerOf(int number, DateTimeOffset due) =>
        TriggerBuilder.Create().WithIdentity(KeyOf(number)).ForJob(_job).UsingJobData("text", sample.Text).StartAt(due);

    private async Task SetAsync(TriggerBuilder<IJob> trigger) =>
        await scheduler.ScheduleJob(trigger.Build(), ScheduleJobOptions.Replacing);

    private async Task StoreAsync(int first, int count, Func<DateTimeOffset> due)
    {
        ITrigger[] triggers = [.. Enumerable.Range(first, count).Select(n => TriggerOf(n, due()).Build())];
        await scheduler.ScheduleJob(_job, triggers, ScheduleJobOptions.Replacing);
    }

    internal sealed class Work : IJob
    {
        public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken)
        {
            Handled.Release();
            return ValueTask.CompletedTask;
        }
    }
}
