using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace TimeMachine.Clients.Tests.Client;

public sealed class SchedulerTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private TestApplication _app = null!;

    private IJobScheduler Jobs => _app.Jobs;

    public async ValueTask InitializeAsync()
    {
        _app = await TestApplication.StartAsync(builder => builder
            .AddJob("payment-timeouts", route: "shop", ShopJson.Default.PaymentTimeout));
        _app.Cluster.RespondWith(HttpStatusCode.OK);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Fact]
    public async Task The_operations_of_the_guide_work()
    {
        var (jobs, tomorrow, orders) = (Jobs, _app.Cluster.Time.GetUtcNow().AddDays(1), Enumerable.Range(1, 1_500));

        await jobs.ScheduleAsync(new PaymentTimeout(42), after: TimeSpan.FromMinutes(15), id: "order-42");
        await jobs.MoveAsync<PaymentTimeout>("order-42", at: tomorrow);
        var job = await jobs.GetAsync<PaymentTimeout>("order-42");

        await jobs.ScheduleManyAsync(orders.Select(order => new NewJob<PaymentTimeout>(new(order), tomorrow)));
        await foreach (var dead in jobs.ListAsync<PaymentTimeout>(new JobFilter { State = JobState.Dead }))
        {
            await jobs.RedriveAsync<PaymentTimeout>(dead.Details.Id);
        }

        var message = await jobs.CancelAsync<PaymentTimeout>("order-42") switch
        {
            CancelOutcome.Won => "Thank you for your payment.",
            CancelOutcome.Stopped or CancelOutcome.Succeeded => "Your payment may have been too late.",
            _ => "Your order is closed.",
        };

        Assert.Equal((new PaymentTimeout(42), tomorrow), (job!.Data, job.Details.TriggerTime));
        Assert.Equal("Thank you for your payment.", message);
        Assert.Equal(1_500, await jobs.ListAsync<PaymentTimeout>(new() { State = JobState.Scheduled }).CountAsync());
    }

    [Fact]
    public async Task The_schedule_of_the_guide_sends_its_object_each_day()
    {
        var jobs = Jobs;

        var daily = new Recurrence { Cron = "30 9 * * *", TimeZone = "Europe/Berlin" };
        await jobs.RepeatAsync(new PaymentTimeout(7), daily, id: "daily");
        var schedule = await jobs.SchedulesOf<PaymentTimeout>().GetAsync("daily");
        var again = await jobs.RepeatAsync(new PaymentTimeout(7), daily, id: "daily");
        await _app.Cluster.AdvanceAsync(schedule!.Next[2].At - _app.Cluster.Time.GetUtcNow());

        var sent = _app.Cluster.Deliveries;
        Assert.Equal(schedule.Version, again.Version);
        Assert.Equal(schedule.Next.Take(3).Select(time => time.At), sent.Select(delivery => delivery.TriggerTime));
        Assert.All(sent, delivery => Assert.Equal("""{"Order":7}""", delivery.Meta));
    }

    [Fact]
    public async Task A_cancel_reports_each_outcome()
    {
        var raw = _app.Cluster.Client.Jobs("payment-timeouts");
        await Jobs.ScheduleAsync(new PaymentTimeout(1), Hour * 9, "waits");
        await Jobs.ScheduleAsync(new PaymentTimeout(2), -Hour, "delivered");
        await AdvanceAsync(HttpStatusCode.OK);
        await Jobs.ScheduleAsync(new PaymentTimeout(3), Hour, "dead");
        await AdvanceAsync(HttpStatusCode.Gone);
        await Jobs.ScheduleAsync(new PaymentTimeout(4), Hour, "retrying");
        await AdvanceAsync(HttpStatusCode.InternalServerError);
        var late = _app.Cluster.Time.GetUtcNow() - (Hour * 2);
        await raw.CreateAsync(
            new() { Id = "expired", TriggerTime = late, ExpireAfter = Hour, Route = "shop", Meta = "1" });
        await AdvanceAsync(HttpStatusCode.InternalServerError);

        var outcomes = new List<CancelOutcome>();
        foreach (var id in (string[])["none", "waits", "retrying", "delivered", "waits", "expired", "dead"])
        {
            outcomes.Add(await Jobs.CancelAsync<PaymentTimeout>(id));
        }

        Assert.Equal(Enum.GetValues<CancelOutcome>(), outcomes);
    }

    [Theory]
    [InlineData("a/b")]
    [InlineData("a%2Fb")]
    [InlineData("?#& +")]
    [InlineData("batch")]
    [InlineData("...")]
    [InlineData("\\..\\")]
    [InlineData("\U0001F600")]
    public async Task Any_valid_id_names_its_own_job(string id)
    {
        await Jobs.ScheduleAsync(new PaymentTimeout(1), Hour, id);
        await Jobs.ReplaceAsync(new PaymentTimeout(2), Hour, id);

        var job = await Jobs.GetAsync<PaymentTimeout>(id);

        Assert.Equal((id, 2), (job!.Details.Id, job.Data!.Order));
    }

    [Theory]
    [InlineData("")]
    [InlineData(".")]
    [InlineData("..")]
    public Task An_id_that_would_change_the_path_is_refused(string id) =>
        Assert.ThrowsAsync<ArgumentException>(() => Jobs.CancelAsync<PaymentTimeout>(id));

    [Fact]
    public async Task An_id_with_half_a_surrogate_pair_never_names_another_job()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => Jobs.ScheduleAsync(new PaymentTimeout(1), Hour, "x\ud83d"));
        await Assert.ThrowsAsync<ArgumentException>(() => Jobs.CancelAsync<PaymentTimeout>("x\ud83d"));
    }

    [Fact]
    public async Task A_time_between_two_milliseconds_is_rounded_up()
    {
        var whole = _app.Cluster.Time.GetUtcNow() + Hour;

        var at = await Jobs.ScheduleAsync(new PaymentTimeout(1), whole.AddTicks(1));
        var after = await Jobs.ScheduleAsync(new PaymentTimeout(1), Hour + TimeSpan.FromTicks(1));

        Assert.Equal((whole.AddMilliseconds(1), whole.AddMilliseconds(1)), (at.TriggerTime, after.TriggerTime));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("""{ "a" : 1.00, "b":"\u00e4" }""")]
    public async Task A_meta_is_kept_byte_for_byte(string meta)
    {
        var raw = _app.Cluster.Client.Jobs("raw");

        await raw.CreateAsync(new JobSpec { Id = "a", Delay = Hour, Route = "shop", Meta = meta });

        Assert.Equal(meta, (await raw.GetAsync("a"))!.Meta);
    }

    [Fact]
    public async Task Mistakes_of_the_registration_are_named()
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { }).AddJob<PaymentTimeout>("taken", "shop");

        Assert.Throws<ArgumentException>(() => builder.AddJob<string>("taken", "shop"));
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => Jobs.ScheduleAsync("text", Hour));
        Assert.Contains("AddJob<String>", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Urls", "", "Urls is empty")]
    [InlineData("Urls", "localhost:8001", "Write it like http://localhost:8001")]
    [InlineData("RetryFor", "30", "Write a duration like 00:00:30")]
    [InlineData("Database", "..", "not the name of a database")]
    public async Task A_bad_setting_is_named(string name, string value, string problem)
    {
        var settings = new Dictionary<string, string?> { ["Urls"] = "http://a, http://b", [name] = value };
        var services = new ServiceCollection();
        services.AddTimeMachine(new ConfigurationBuilder().AddInMemoryCollection(settings).Build());
        using var provider = services.BuildServiceProvider();

        var failure = await Assert.ThrowsAnyAsync<Exception>(
            () => provider.GetRequiredService<IAsyncStartupValidator>().ValidateAsync());

        Assert.Contains(problem, failure.Message, StringComparison.Ordinal);
    }

    private Task AdvanceAsync(HttpStatusCode response)
    {
        _app.Cluster.RespondWith(response);
        return _app.Cluster.AdvanceAsync(Hour);
    }
}
