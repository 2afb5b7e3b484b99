using TimeMachine.EntityFrameworkCore;
using static TimeMachine.Clients.Tests.EntityFrameworkCore.TenantApplication;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

public sealed class OutboxRelayTests : IAsyncDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private readonly TenantApplication _app = new();

    private OutboxRelay<TenantDb> Relay => _app.Services.GetRequiredService<OutboxRelay<TenantDb>>();

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Fact]
    public async Task A_context_may_need_a_service_that_is_only_disposed_of_asynchronously()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>().Services.AddScoped<Session>().AddScoped(
            services =>
            {
                _ = services.GetRequiredService<Session>();
                return new TenantDb(_app.OptionsOf<TenantDb>(Default));
            }));

        await _app.ScheduleAsync(Default);
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal([Default], await _app.SentAsync());
        Assert.Empty(_app.Log);
    }

    [Fact]
    public async Task A_job_that_is_set_while_the_old_one_runs_is_sent_at_once_and_runs_after_it()
    {
        List<int> rounds = [];
        var sentCount = 0;
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>().AddJobType(async (Auction job) =>
        {
            if (job.Round == 1)
            {
                await SaveAsync(outbox => outbox.Schedule(new Auction(2), TimeSpan.Zero, "a"));
                sentCount = await Relay.FlushAsync();
            }

            rounds.Add(job.Round);
        }));
        await _app.Cluster.ConnectWorkersAsync(_app.Services);

        await SaveAsync(outbox => outbox.Schedule(new Auction(1), TimeSpan.Zero, "a"));
        await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(1, sentCount);
        Assert.Equal([1, 2], rounds);
        Assert.Empty(_app.Log);
    }

    [Fact]
    public async Task A_change_finds_its_job_in_a_former_collection()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>().AddFormerCollection<PaymentTimeout>("former"));
        var former = _app.Cluster.Client.Jobs("former");
        foreach (var id in (string[])["cancelled", "replaced"])
        {
            await former.CreateAsync(new JobSpec { Id = id, Route = "work", Meta = """{"order":1}""", Delay = Day });
        }

        await SaveAsync(outbox => outbox.Cancel<PaymentTimeout>("cancelled"));
        await SaveAsync(outbox => outbox.Schedule(new PaymentTimeout(2), Day, "replaced"));
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(JobState.Cancelled, (await former.GetAsync("cancelled"))!.State);
        Assert.Equal("""{"order":2}""", (await former.GetAsync("replaced"))!.Meta);
        Assert.Empty(await _app.SentAsync());
    }

    private async Task SaveAsync(Action<JobOutbox<TenantDb>> change)
    {
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>(Default));
        change(_app.Services.GetRequiredService<JobOutboxFactory>().For(db));
        await db.SaveChangesAsync();
    }

    private sealed record Auction(int Round);

    private sealed class Session : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
