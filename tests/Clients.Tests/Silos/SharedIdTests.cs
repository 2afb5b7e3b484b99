using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using TimeMachine.Clients.Tests.Client;
using TimeMachine.Clients.Tests.Options;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>All grains share the ids that they pass to <see cref="IJobScheduler"/>.</summary>
public sealed class SharedIdTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Recurrence Nightly = new() { Cron = "0 1 * * *", TimeZone = "UTC" };

    [Theory]
    [InlineData("set")]
    [InlineData("replace")]
    [InlineData("debounce")]
    [InlineData("enqueue")]
    [InlineData("repeat")]
    public async Task Of_twenty_grains_that_take_one_id_one_gets_it_and_the_others_are_refused(string call)
    {
        await using var silos = await TwoSilos.StartAsync();
        var keys = Enumerable.Range(0, 20).Select(number => $"{number}").ToList();

        var errors = await Task.WhenAll(
            keys.Select(key => Record.ExceptionAsync(() => silos.RunAsync(key, WriteAsync)).AsTask()));
        var winner = Assert.Single(keys.Zip(errors), one => one.Second is null).First;
        await silos.RunAsync(winner, WriteAsync);
        await silos.Server.AdvanceAsync(1.5 * Hour);

        Assert.Equal([$"{winner}: end"], silos.Received);
        Assert.All(errors.OfType<Exception>(), error =>
            Assert.StartsWith($"The id 'deadline' belongs to the grain script/{winner},", error.Message));

        Task WriteAsync(ScriptGrain grain) => CallAsync(call, grain.Jobs, grain.JobOf("end"));
    }

    [Theory]
    [InlineData("set")]
    [InlineData("replace")]
    [InlineData("debounce")]
    [InlineData("repeat")]
    public async Task A_grain_that_takes_an_id_between_the_read_and_the_write_of_another_keeps_it(string call)
    {
        using var network = new FaultyNetwork();
        await using var silos = await TwoSilos.StartAsync(network: network);
        await CallAsync(call, silos.Jobs, JobOf("a"));
        network.After = async request =>
        {
            if (request.Method == HttpMethod.Get)
            {
                network.After = _ => Task.CompletedTask;
                await silos.Server.Client.Jobs("close").CancelAsync("deadline");
                await silos.Server.Client.Schedules("close").DeleteAsync("deadline");
                await CallAsync(call, silos.Jobs, JobOf("b"));
            }
        };

        var refusal = await Record.ExceptionAsync(() => CallAsync(call, silos.Jobs, JobOf("a")));
        await silos.Server.AdvanceAsync(1.5 * Hour);

        Assert.Equal(["b: end"], silos.Received);
        Assert.StartsWith("The id 'deadline' belongs to the grain script/b,", refusal?.Message);
    }

    [Fact]
    public async Task Concurrent_writes_for_one_grain_all_succeed()
    {
        await using var silos = await TwoSilos.StartAsync();

        await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => CallAsync("debounce", silos.Jobs, JobOf("a"))));
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: end"], silos.Received);
    }

    [Fact]
    public async Task A_retrying_job_is_neither_replaced_nor_enqueued_again_but_can_be_set()
    {
        await using var silos = await TwoSilos.StartAsync();
        await CallAsync("set", silos.Jobs, JobOf("a", "broken"));
        await silos.Server.AdvanceAsync(Hour);

        var refusal = await Assert.ThrowsAsync<TimeMachineException>(
            () => CallAsync("replace", silos.Jobs, JobOf("a")));

        Assert.Equal(("E005", JobState.Retrying), (refusal.Code, refusal.Error.Details!.State));
        Assert.False(await silos.Jobs.EnqueueAsync(JobOf("a"), "deadline"));
        Assert.Equal(SetOutcome.ReplacedAfterAttempt, await silos.Jobs.SetAsync(JobOf("a"), Hour, "deadline"));
    }

    [Fact]
    public async Task The_successor_of_a_running_job_can_be_replaced()
    {
        await using var silos = await TwoSilos.StartAsync();
        await CallAsync("set", silos.Jobs, JobOf("a"));

        await silos.RunBeforeJobAsync("a", Hour, async grain =>
        {
            await CallAsync("debounce", grain.Jobs, grain.JobOf("second"));
            await CallAsync("set", grain.Jobs, grain.JobOf("third"));
        });
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: end", "a: third"], silos.Received);
    }

    [Fact]
    public async Task The_outbox_keeps_an_entry_until_the_job_of_another_grain_has_finished()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var db = new NoteDb(new DbContextOptionsBuilder<NoteDb>().UseSqlite(connection).Options);
        await db.Database.EnsureCreatedAsync();
        await using var silos = await TwoSilos.StartAsync(builder => builder
            .AddGrainJob<Close>().AddOutbox<NoteDb>().Services.AddDbContext<NoteDb>(one => one.UseSqlite(connection)));
        await CallAsync("set", silos.Jobs, JobOf("a", "replaced"));

        await SaveAsync(JobOf("a"));
        await SaveAsync(JobOf("b"));

        var kept = await db.Set<OutboxEntry>().SingleAsync();
        Assert.StartsWith("The id 'deadline' belongs to the grain script/a,", kept.LastError);
        await silos.Server.AdvanceAsync(TimeSpan.FromMinutes(1));
        await silos.Server.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(["a: end", "b: end"], silos.Received);

        async Task SaveAsync(GrainJob<Close> job)
        {
            await using var scope = silos.Services.CreateAsyncScope();
            scope.ServiceProvider.GetRequiredService<JobOutbox<NoteDb>>().Schedule(job, Hour / 60, "deadline");
            await scope.ServiceProvider.GetRequiredService<NoteDb>().SaveChangesAsync();
            await silos.Server.AdvanceAsync(TimeSpan.Zero);
        }
    }

    [Fact]
    public async Task Another_grain_can_take_an_id_after_a_success_but_not_that_of_a_dead_job()
    {
        await using var silos = await TwoSilos.StartAsync(
            builder => builder.AddGrainJob<Close>(new() { Retries = RetryPlan.None }));
        await silos.RunAsync("a", grain => grain.Jobs.SetAsync(grain.JobOf("end"), Hour, "round"));
        await silos.Server.AdvanceAsync(Hour);

        await silos.RunAsync("b", grain => grain.Jobs.SetAsync(grain.JobOf("broken"), Hour, "round"));
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: end", "b: broken"], silos.Received);
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => silos.RunAsync("c", grain => grain.Jobs.SetAsync(grain.JobOf("end"), Hour, "round")));
    }

    private static GrainJob<Close> JobOf(string key, string text = "end") =>
        GrainId.Create("script", key).JobFor(new Close(text));

    private static Task CallAsync(string call, IJobScheduler jobs, GrainJob<Close> job) => call switch
    {
        "set" => jobs.SetAsync(job, Hour, "deadline"),
        "replace" => jobs.ReplaceAsync(job, Hour, "deadline"),
        "debounce" => jobs.DebounceAsync(job, Hour, "deadline"),
        "enqueue" => jobs.EnqueueAsync(job, "deadline"),
        _ => jobs.RepeatAsync(job, Nightly, "deadline"),
    };
}
