using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Shop;
using TimeMachine.Client;
using TimeMachine.Testing;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>The samples of the guide and of the how-to pages do what these say.</summary>
public sealed class HowToTests : IAsyncLifetime
{
    /// <summary>The clocks in Berlin go forward on 31 March.</summary>
    private static readonly DateTimeOffset Start = new(2030, 3, 29, 12, 0, 0, TimeSpan.Zero);

    private readonly SqliteConnection _db = new("Data Source=:memory:");
    private readonly Queue<JobOutcome> _outcomes = [];
    private TimeMachineTestServer _cluster = null!;
    private ServiceProvider _shop = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IJobScheduler Jobs => _shop.GetRequiredService<IJobScheduler>();

    public async ValueTask InitializeAsync()
    {
        await _db.OpenAsync(Token);
        await QueryAsync("""
            CREATE TABLE handled (id TEXT PRIMARY KEY);
            CREATE TABLE accounts AS SELECT 'ada' AS id, 0 AS cents;
            """);
        _cluster = await TimeMachineTestServer.StartAsync(new FakeTimeProvider(Start));
        var services = new ServiceCollection().AddLogging().AddSingleton(_db).AddSingleton(_outcomes);
        var builder = services.AddTimeMachine(_ => { }).AddWorkerMiddleware<ReplacedOutcomes>();
        Payments.AddTo(builder);
        Reports.AddTo(builder);
        Pager.AddTo(builder);
        Emails.AddTo(builder);
        builder.AddJobType<Credit, Credits>(new() { Name = "credits" }).Services.AddSingleton<IMailer, Bouncing>();
        _cluster.AddTo(services);
        _shop = services.BuildServiceProvider();
        await _cluster.ConnectWorkersAsync(_shop);
    }

    public async ValueTask DisposeAsync()
    {
        await _shop.DisposeAsync();
        await _cluster.DisposeAsync();
        await _db.DisposeAsync();
    }

    [Fact]
    public async Task The_basic_calls_run_a_report_now_and_one_each_day_but_no_timeout()
    {
        await Basics.ScheduleAsync(Jobs);

        await _cluster.AdvanceAsync(TimeSpan.FromDays(2), Token);

        Assert.Equal([0, 12, 36], HoursOf(""));
    }

    [Fact]
    public async Task A_timeout_that_the_cancel_missed_leaves_the_order_paid()
    {
        var payments = _shop.GetRequiredService<Payments>();
        await payments.OpenAsync(42);
        await payments.PayAsync(42);

        payments.Handle(new(42));

        Assert.Equal("paid", payments.StateOf(42));
    }

    [Fact]
    public async Task Each_customer_gets_a_report_at_nine_local_time_until_they_unsubscribe()
    {
        await Reports.SubscribeAsync(Jobs, "ada", "Asia/Tokyo");
        await Reports.SubscribeAsync(Jobs, "bob", "Europe/Berlin");

        await _cluster.AdvanceAsync(TimeSpan.FromDays(1), Token);
        await Reports.UnsubscribeAsync(Jobs, "ada");
        await _cluster.AdvanceAsync(TimeSpan.FromDays(1), Token);

        Assert.Equal([12], HoursOf("{ada}"));
        Assert.Equal([20, 20 + 23], HoursOf("{bob}"));
    }

    [Fact]
    public async Task An_unfinished_report_delays_only_the_next_one_of_its_customer()
    {
        _outcomes.Enqueue(JobOutcome.Postpone(TimeSpan.FromHours(1)));
        await Reports.RequestAsync(Jobs, "ada");
        await _cluster.AdvanceAsync(TimeSpan.Zero, Token);

        await Reports.RequestAsync(Jobs, "ada");
        await Reports.RequestAsync(Jobs, "bob");
        await _cluster.AdvanceAsync(TimeSpan.FromHours(2), Token);

        Assert.Equal([0, 1, 1], HoursOf("{ada}"));
        Assert.Equal([0], HoursOf("{bob}"));
    }

    [Fact]
    public async Task The_retries_of_Hangfire_last_for_hours_and_then_the_pager_is_notified()
    {
        await _cluster.Client.Routes().PatchAsync(
            "email", RouteSpec.Unchanged with { OnDead = "alerts" }, cancellationToken: Token);
        await Jobs.ScheduleAsync(new Email("ada", "hello"), TimeSpan.Zero, "a", Token);

        await _cluster.AdvanceAsync(TimeSpan.FromDays(1), Token);

        Assert.Equal(11, HoursOf("a").Count());
        var notified = Assert.Single(_cluster.Deliveries, delivery => delivery.Route == "alerts");
        Assert.InRange(notified.SentAt - Start, TimeSpan.FromMinutes(20), TimeSpan.FromHours(9));
        var route = await _cluster.Client.Routes().GetAsync("email", Token);
        Assert.Contains("11 attempts and about 4.5 h (2.8 h to 6.2 h for 9 of 10 jobs)", route!.GivesUp!.Text);
        Assert.Equal(170, Math.Ceiling(route.Spec.BackoffInitial!.Value.TotalSeconds));
    }

    [Theory]
    [InlineData("""{"customer":"ada","cents":500,"reason":"gift"}""")]
    [InlineData("""{"user":"ada","cents":500}""")]
    public async Task A_credit_of_either_form_is_added_once_although_it_runs_twice(string meta)
    {
        _outcomes.Enqueue(JobOutcome.RetryAfter(TimeSpan.FromSeconds(1)));
        var job = new JobSpec { Route = "credits", TriggerTime = Start, Meta = meta };
        await _cluster.Client.Jobs("credits").CreateManyAsync([job], Token);

        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1), Token);

        Assert.Equal([1, 2], _cluster.Deliveries.Select(delivery => delivery.Attempt));
        Assert.Equal(500L, await QueryAsync("SELECT cents FROM accounts"));
    }

    /// <summary>The whole hours from the start to each attempt.</summary>
    private IEnumerable<int> HoursOf(string idPrefix) =>
        from delivery in _cluster.Deliveries
        where delivery.JobId.StartsWith(idPrefix, StringComparison.Ordinal)
        select (int)(delivery.SentAt - Start).TotalHours;

    private async Task<object?> QueryAsync(string sql)
    {
        await using var command = new SqliteCommand(sql, _db);
        return await command.ExecuteScalarAsync(Token);
    }

    private sealed class Bouncing : IMailer
    {
        public Task SendAsync(string to, string text, CancellationToken token) =>
            throw new InvalidOperationException("The mailbox is full.");
    }

    /// <summary>Runs the handler, but reports the next outcome of the queue if there is one.</summary>
    private sealed class ReplacedOutcomes(Queue<JobOutcome> outcomes) : IWorkerMiddleware
    {
        public async Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken cancellationToken)
        {
            var outcome = await next(job, cancellationToken);
            return outcomes.TryDequeue(out var replacement) ? replacement : outcome;
        }
    }
}
