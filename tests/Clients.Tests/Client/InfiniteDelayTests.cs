using Microsoft.EntityFrameworkCore;
using TimeMachine.Clients.Tests.Options;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Client;

/// <summary><see cref="Timeout.InfiniteTimeSpan"/> is -1 ms, and must not be taken for a time in the past.</summary>
public sealed class InfiniteDelayTests
{
    private static readonly TimeSpan Infinite = Timeout.InfiniteTimeSpan;
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly PaymentTimeout Job = new(1);

    [Fact]
    public async Task The_client_refuses_an_infinite_delay_and_leaves_the_job_as_it_is()
    {
        await using var app = await StartAsync();
        var (jobs, options) = (app.Jobs, new NewJobOptions { Id = "a", After = Infinite });
        var created = await jobs.ScheduleAsync(Job, Hour, "a");
        Func<Task>[] calls =
        [
            () => jobs.ScheduleAsync(Job, Infinite), () => jobs.SetAsync(Job, Infinite, "a"),
            () => jobs.ReplaceAsync(Job, Infinite, "a"), () => jobs.DebounceAsync(Job, Infinite, "a"),
            () => jobs.MoveAsync<PaymentTimeout>("a", Infinite), () => jobs.EnqueueAsync(Job, options),
            () => jobs.ScheduleOnceAsync(Job, options),
            () => app.Cluster.Client.Operations().StartAsync(new(BulkAction.Move) { All = true, By = Infinite }),
        ];

        foreach (var call in calls)
        {
            var refusal = await Assert.ThrowsAsync<ArgumentOutOfRangeException>(call);
            Assert.Contains("infinite", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal(created.Version, (await jobs.ListAsync<PaymentTimeout>().SingleAsync()).Details.Version);
    }

    [Fact]
    public async Task The_other_spans_cannot_be_infinite_either()
    {
        await using var app = await StartAsync();
        var untyped = app.Cluster.Client.Jobs("timeouts");
        await app.Jobs.ScheduleAsync(Job, Hour, "a");
        Func<Task>[] calls =
        [
            () => untyped.SetAsync(new() { Id = "a", Route = "hook", Meta = "1", Delay = Infinite }),
            () => untyped.MoveAsync("a", Infinite),
            () => app.Jobs.DebounceAsync(Job, Hour, "a", waitMax: Infinite),
            () => app.Jobs.ScheduleAsync(Job, new NewJobOptions { ExpireAfter = Infinite }),
            () => app.Jobs.ScheduleAsync(Job, new NewJobOptions { Lane = new("k") { Gap = Infinite } }),
            () => app.Jobs.RepeatAsync(Job, new Recurrence { Cron = "0 9 * * *", ExpireAfter = Infinite }, "s"),
        ];

        foreach (var call in calls)
        {
            Assert.Equal("E001", (await Assert.ThrowsAsync<TimeMachineException>(call)).Code);
        }

        Assert.Throws<ArgumentOutOfRangeException>(() => JobOutcome.Postpone(Infinite));
        Assert.Throws<ArgumentOutOfRangeException>(() => JobOutcome.RetryAfter(Infinite));
    }

    [Fact]
    public async Task The_outbox_refuses_an_infinite_delay()
    {
        await using var app = await StartAsync();
        using var db = new NoteDb(new DbContextOptionsBuilder<NoteDb>().UseSqlite("Data Source=:memory:").Options);
        var outbox = new JobOutbox<NoteDb>(db, app.Services.GetRequiredService<JobTypes>(), app.Cluster.Time);

        Assert.Throws<ArgumentOutOfRangeException>(() => outbox.Schedule(Job, Infinite));
        Assert.Empty(db.ChangeTracker.Entries());
    }

    [Theory]
    [InlineData(-9_999)]
    [InlineData(-10_001)]
    public async Task Any_other_negative_delay_means_now(long ticks)
    {
        await using var app = await StartAsync();

        var created = await app.Jobs.ScheduleAsync(Job, TimeSpan.FromTicks(ticks));

        Assert.Equal(app.Cluster.Time.GetUtcNow(), created.TriggerTime);
    }

    private static Task<TestApplication> StartAsync() =>
        TestApplication.StartAsync(builder => builder.AddJob<PaymentTimeout>("timeouts", "hook"));
}
