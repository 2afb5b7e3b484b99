using Microsoft.EntityFrameworkCore;
using TimeMachine.EntityFrameworkCore;
using static TimeMachine.Clients.Tests.EntityFrameworkCore.TenantApplication;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>The ids and lanes of tenants, also beside jobs that the release 0.5.0 has sent without a tenant.</summary>
public sealed class TenantIdTests : IAsyncDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private readonly TenantApplication _app = new();

    private IJobScheduler Jobs => _app.Services.GetRequiredService<IJobScheduler>();

    private DateTimeOffset Tomorrow => _app.Cluster.Time.GetUtcNow() + Day;

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Fact]
    public async Task Tenants_with_the_same_id_neither_replace_nor_cancel_the_jobs_of_others()
    {
        await StartAsync(["ada", "bob", "eve"]);
        foreach (var tenant in (string[])[Default, "ada", "bob", "eve"])
        {
            await ScheduleAsync(tenant, "order-1");
        }

        await ChangeAsync("eve", outbox => outbox.Cancel<PaymentTimeout>("order-1"));

        Assert.Equal(["ada:order-1", "bob:order-1", "order-1"], await WaitingAsync());
        Assert.Empty(_app.Log);
    }

    [Fact]
    public async Task Each_tenant_has_its_own_lanes_and_shared_lanes()
    {
        await StartAsync(["ada", "bob"]);
        foreach (var tenant in (string[])[Default, "ada", "bob"])
        {
            await ScheduleAsync(tenant, "1", lane: "7");
            await ChangeAsync(tenant, outbox => outbox.Schedule(new Shipment(), In("7", "1")));
        }

        await ChangeAsync("bob", outbox => outbox.Cancel<Shipment>("7", "1"));

        Assert.Equal(
            ["{7}1", "{7}shipments:1", "{ada:7}1", "{ada:7}shipments:1", "{bob:7}1"], await WaitingAsync());
        Assert.Equal("ada:7", (await Jobs.GetAsync<Shipment>("ada:7", "1"))!.Details.Lane!.Key);
        Assert.Empty(_app.Log);
    }

    [Fact]
    public async Task No_name_or_id_reaches_the_job_of_another_tenant()
    {
        await StartAsync(["a", "a:b", "b", "{b}"]);

        await ScheduleAsync("b", "1");
        await ScheduleAsync("a", "b:1");
        await ScheduleAsync("a:b", "1");
        await ScheduleAsync("{b}", "1");
        await ScheduleAsync("b", "2", lane: "b");
        await ScheduleAsync("a", "2", lane: "b");

        Assert.Equal(["%7Bb%7D:1", "a%3Ab:1", "a:b:1", "b:1", "{a:b}2", "{b}2"], await WaitingAsync());
    }

    [Theory]
    [InlineData(false, "ada:order-42", null)]
    [InlineData(false, "ada:order-42", "ada:customer-7")]
    [InlineData(false, "order-42", "ada")]
    [InlineData(false, null, null)]
    [InlineData(false, null, "ada:customer-7")]
    [InlineData(true, "order-42@ada", null)]
    [InlineData(true, "order-42", "customer-7@ada")]
    public async Task A_unique_id_stays_as_it_is(bool idsAreUnique, string? id, string? lane)
    {
        await StartAsync(["ada"], idsAreUnique);
        var returned = "";

        await ChangeAsync("ada", outbox => returned = outbox.Schedule(new PaymentTimeout(1), In(lane, id)));
        await ChangeAsync("ada", outbox => outbox.Schedule(new PaymentTimeout(2), In(lane, returned)));

        Assert.Equal([returned], await WaitingAsync());
        Assert.Equal(2, (await Jobs.GetAsync<PaymentTimeout>(returned))!.Data!.Order);
        Assert.Equal(CancelOutcome.Won, await Jobs.CancelAsync<PaymentTimeout>(returned));
    }

    [Theory]
    [InlineData(false, "ada:order-42")]
    [InlineData(true, "order-42@ada")]
    public async Task A_cancel_finds_an_older_job_with_a_unique_id(bool idsAreUnique, string id)
    {
        await StartAsync(["ada"], idsAreUnique);
        await Jobs.ScheduleAsync(new PaymentTimeout(1), Day, id);

        await ChangeAsync("ada", outbox => outbox.Cancel<PaymentTimeout>(id));

        Assert.Empty(await WaitingAsync());
    }

    [Fact]
    public async Task The_option_finds_the_jobs_that_were_sent_before_it_was_set()
    {
        await StartAsync(["ada"], idsAreUnique: true);
        await Jobs.ScheduleAsync(new PaymentTimeout(1), Day, "ada:order-42");

        await ChangeAsync("ada", outbox => outbox.Cancel<PaymentTimeout>("order-42"));

        Assert.Empty(await WaitingAsync());
    }

    [Theory]
    [InlineData(null, "order-1", "ada:order-1")]
    [InlineData("7", "{7}order-1", "{ada:7}order-1")]
    public async Task The_short_id_and_the_full_id_of_a_job_keep_their_order(string? lane, string id, string fullId)
    {
        await StartAsync(["ada"]);
        await _app.Cluster.Client.Routes().DeleteAsync("work");
        await ScheduleAsync("ada", id, lane);
        await _app.Cluster.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);

        await ChangeAsync("ada", outbox => outbox.Cancel<PaymentTimeout>(fullId));
        await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(JobState.Cancelled, (await Jobs.GetAsync<PaymentTimeout>(fullId))!.Details.State);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_change_is_refused_while_an_older_job_of_an_unknown_tenant_has_its_id(bool cancels)
    {
        await StartAsync(["ada"]);
        await Jobs.ScheduleAsync(new PaymentTimeout(7), Day, "order-1");

        await (cancels
            ? ChangeAsync("ada", outbox => outbox.Cancel<PaymentTimeout>("order-1"))
            : ScheduleAsync("ada", "order-1"));

        Assert.Equal(7, (await Jobs.GetAsync<PaymentTimeout>("order-1"))!.Data!.Order);
        Assert.Contains("IdsAreUnique", Assert.Single(await EntriesAsync("ada")).LastError);
        Assert.Contains("'order-1'", Assert.Single(_app.Log));

        await Jobs.CancelAsync<PaymentTimeout>("order-1");
        await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Empty(await EntriesAsync("ada"));
        Assert.Equal(cancels ? [] : ["ada:order-1"], await WaitingAsync());
    }

    [Fact]
    public async Task A_job_does_not_overtake_an_older_job_of_its_lane()
    {
        await StartAsync(["ada"]);
        await Jobs.ScheduleAsync(new PaymentTimeout(1), In("7", "1"));

        await ScheduleAsync("ada", "2", lane: "7");
        await ChangeAsync("ada", outbox =>
            outbox.Schedule(new PaymentTimeout(0), In("7", "0") with { At = Tomorrow.AddHours(-1) }));
        await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(["{7}1", "{ada:7}0"], await WaitingAsync());
        Assert.Contains("'{7}1'", Assert.Single(await EntriesAsync("ada")).LastError);
    }

    [Theory]
    [InlineData(null, "order-1")]
    [InlineData("7", "{7}order-1")]
    public async Task An_entry_that_an_older_relay_has_sent_is_not_sent_again(string? lane, string id)
    {
        await StartAsync(["ada"]);
        await Jobs.ScheduleAsync(new PaymentTimeout(1), In(lane, id));
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>("ada"));
        db.Add(new OutboxEntry
        {
            Collection = "timeouts",
            JobId = id,
            Route = "work",
            Meta = """{"order":1}""",
            Tags = lane is null ? null : "{lane}=1;0;cg",
            TriggerTimeMs = Tomorrow.ToUnixTimeMilliseconds(),
            TryCount = 1,
        });
        await db.SaveChangesAsync();

        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal([id], await WaitingAsync());
        Assert.Empty(await EntriesAsync("ada"));
    }

    [Fact]
    public async Task An_id_without_room_for_the_tenant_is_refused_and_can_be_cancelled()
    {
        await StartAsync(["ada"]);
        var id = new string('x', 256);

        await ScheduleAsync("ada", id);
        Assert.Contains("256", Assert.Single(await EntriesAsync("ada")).LastError);
        await ChangeAsync("ada", outbox => outbox.Cancel<PaymentTimeout>(id));
        await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Empty(await EntriesAsync("ada"));
    }

    [Fact]
    public async Task In_a_table_that_tenants_share_an_id_must_name_its_tenant()
    {
        await StartAsync(["ada", "bob"], databaseOf: _ => "ada");

        await ScheduleAsync("ada", "ada:1");
        await ScheduleAsync("ada", "bob:1");
        await ScheduleAsync("ada", "2");

        Assert.Equal(["ada:1", "bob:1"], await WaitingAsync());
        Assert.Contains("share this table", Assert.Single(await EntriesAsync("ada")).LastError);
    }

    [Fact]
    public async Task An_id_that_equals_the_name_of_another_tenant_may_still_mean_an_older_job()
    {
        await StartAsync(["2", "42"]);
        await Jobs.ScheduleAsync(new PaymentTimeout(7), Day, "42");

        await ChangeAsync("2", outbox => outbox.Cancel<PaymentTimeout>("42"));

        Assert.Contains("IdsAreUnique", Assert.Single(await EntriesAsync("2")).LastError);
    }

    [Fact]
    public async Task A_table_that_tenants_may_share_waits_for_their_first_list()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>().AddOutboxTenants<TenantDb>(new()
        {
            List = (_, _) => throw new IOException("The catalog is down."),
            Enter = (_, _) => { },
        }));

        await ScheduleAsync(Default, "order-1");

        Assert.Empty(await WaitingAsync());
        Assert.Single(await EntriesAsync(Default));
    }

    [Fact]
    public async Task A_job_that_is_scheduled_again_during_its_attempt_replaces_its_successor()
    {
        await StartAsync([]);
        var now = new NewJobOptions { Id = "a", At = _app.Cluster.Time.GetUtcNow() };
        await ChangeAsync(Default, outbox => outbox.Schedule(new PaymentTimeout(1), now));
        using var rest = new Testing.RestProbe(_app.Cluster);
        await rest.SendAsync("POST", "/route/default/work/pull", """{"wait_ms":0}""");

        await ChangeAsync(Default, outbox => outbox.Schedule(new PaymentTimeout(2), In(lane: null, "a")));
        await ChangeAsync(Default, outbox => outbox.Schedule(new PaymentTimeout(1), now));

        Assert.Equal(now.At, (await Jobs.GetAsync<PaymentTimeout>("a"))!.Details.Successor!.TriggerTime);
    }

    private async Task StartAsync(string[] names, bool idsAreUnique = false, Func<string, string>? databaseOf = null)
    {
        foreach (var name in names)
        {
            await _app.CreateAsync(FileOf(name));
        }

        await _app.StartAsync(builder => builder.AddJob<Shipment>("shipments", "work").ShareLanes<Shipment>("customers")
            .AddOutbox<TenantDb>().AddOutboxTenants<TenantDb>(new()
            {
                List = (_, _) => Task.FromResult<IEnumerable<string>>(names),
                Create = (_, name) => new TenantDb(_app.OptionsOf<TenantDb>(FileOf(databaseOf?.Invoke(name) ?? name))),
                IdsAreUnique = idsAreUnique,
            }));
    }

    private static string FileOf(string tenant) => Uri.EscapeDataString(tenant);

    private NewJobOptions In(string? lane, string? id) => new() { Id = id, Lane = lane, At = Tomorrow };

    private Task ScheduleAsync(string tenant, string id, string? lane = null) =>
        ChangeAsync(tenant, outbox => outbox.Schedule(new PaymentTimeout(1), In(lane, id)));

    private async Task ChangeAsync(string tenant, Action<JobOutbox<TenantDb>> change)
    {
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>(FileOf(tenant)));
        change(_app.Services.GetRequiredService<JobOutboxFactory>().For(db));
        await db.SaveChangesAsync();
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);
    }

    private async Task<List<OutboxEntry>> EntriesAsync(string tenant)
    {
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>(FileOf(tenant)));
        return await db.Set<OutboxEntry>().ToListAsync();
    }

    private async Task<string[]> WaitingAsync() => await _app.Cluster.Client
        .SearchAsync(new JobSearch { States = [JobState.Scheduled] })
        .Select(job => job.Id).Order(StringComparer.Ordinal).ToArrayAsync();

    private sealed record Shipment;
}
