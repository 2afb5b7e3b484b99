using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Clients.Tests.Options;
using TimeMachine.Clients.Tests.Typed;

namespace TimeMachine.Clients.Tests.Registration;

/// <summary>The start of a real host with job types.</summary>
public sealed class StartTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Dictionary<string, Action<TimeMachineBuilder>> Unresolvable = new()
    {
        ["'inbox' needs the service"] = builder => builder.AddJobType((PaymentTimeout job, Inbox inbox) => { }),
        ["with the key 'red'"] = builder => builder
            .AddJobType((PaymentTimeout job, [FromKeyedServices("red")] Inbox inbox) => { })
            .Services.AddSingleton<Inbox>().AddKeyedSingleton<Inbox>("blue"),
        ["Typed.Inbox, which is not"] = builder => builder.AddJobType<PaymentTimeout, InboxHandler<PaymentTimeout>>(),
        ["is not registered as a service"] = builder => builder.AddJobType<Note, JobHandler<Note>>(),
        ["must be the job, but is a service"] = builder =>
            builder.AddJobType((NoteDb db) => { }).Services.AddDbContext<NoteDb>(),
    };

    private readonly FakeTimeProvider _retryClock = new();
    private readonly LogLines _log = new();
    private readonly List<IHost> _hosts = [];
    private TimeMachineTestServer _cluster = null!;

    public static TheoryData<string> ProblemTexts => [.. Unresolvable.Keys];

    private RoutesClient Routes => _cluster.Client.Routes();

    public async ValueTask InitializeAsync() => _cluster = await TimeMachineTestServer.StartAsync();

    public ValueTask DisposeAsync()
    {
        _hosts.ForEach(host => host.Dispose());
        _log.Dispose();
        return _cluster.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(ProblemTexts))]
    public async Task A_handler_that_lacks_a_service_fails_the_start_before_anything_is_declared(string text)
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(Unresolvable[text]));

        Assert.Contains(text, error.Message, StringComparison.Ordinal);
        Assert.Empty(await Routes.ListAsync().ToListAsync());
    }

    [Fact]
    public async Task The_test_server_reports_a_missing_service_without_a_host()
    {
        var services = new ServiceCollection();
        services.AddTimeMachine(_ => { }).AddJobType((PaymentTimeout job, Inbox inbox) => { });
        _cluster.AddTo(services);
        await using var app = services.BuildServiceProvider();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => _cluster.ConnectWorkersAsync(app));

        Assert.StartsWith("The handler of PaymentTimeout cannot run.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deployment_sets_the_named_fields_and_keeps_those_of_an_operator()
    {
        await StartAsync(builder => builder.AddJobType((PaymentTimeout job) => { }));
        var created = (await Routes.GetAsync("payment-timeout"))!.Spec;
        var changed = created with { IsPaused = true, RatePerSecond = 5, AttemptsMax = 7, KeepDelivered = false };
        await Routes.PatchAsync("payment-timeout", changed with { Timeout = 3 * Hour });

        await StartAsync(builder => builder.AddJobType<PaymentTimeout>(() => { }, new() { Timeout = 2 * Hour }));

        Assert.True(created.KeepDelivered);
        Assert.Equal(
            changed with { Timeout = 2 * Hour, KeepDelivered = null },
            (await Routes.GetAsync("payment-timeout"))!.Spec);
    }

    [Fact]
    public async Task The_jobs_that_a_renamed_type_has_left_behind_are_reported()
    {
        await AddWaitingJobAsync("a-webhook", "a-webhook", new RouteSpec { WebhookUrl = "https://shop.example/" });
        await AddWaitingJobAsync("b-other-service", "orders", RouteSpec.ForWorkers);
        await AddWaitingJobAsync("c-scheduled-here", "c-scheduled-here", RouteSpec.ForWorkers);
        await AddWaitingJobAsync("order-timeout", "order-timeout", RouteSpec.ForWorkers);

        await StartAsync(builder => builder
            .AddJobType((PaymentTimeout job) => { })
            .AddJob<int>("c-scheduled-here", "c-scheduled-here"));

        await WaitForLineAsync("order-timeout");
        Assert.Contains("set Name = \"order-timeout\"", Assert.Single(_log, IsAboutWaitingJobs));
    }

    [Fact]
    public async Task Jobs_are_reported_once_the_worker_of_the_previous_version_is_gone()
    {
        await AddWaitingJobAsync("order-timeout", "order-timeout", RouteSpec.ForWorkers);
        await AddWaitingJobAsync("z-never-served", "z-never-served", RouteSpec.ForWorkers);
        await _cluster.Client.SendAsync(
            new(HttpMethod.Post, "/route/default/order-timeout/pull", """{"worker":"old","wait_ms":0}"""));
        await StartAsync(builder => builder.AddJobType((PaymentTimeout job) => { }));
        await WaitForLineAsync("z-never-served");
        Assert.Single(_log, IsAboutWaitingJobs);

        _cluster.Time.Advance(TimeSpan.FromMinutes(1));

        await WaitForLineAsync("order-timeout", clockStep: TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData(true, "Call AddWorker(\"work\").")]
    [InlineData(false, "Call AddWorker(\"work\"), or MapTimeMachineWebhooks.")]
    public async Task A_handler_without_a_worker_is_reported(bool declaresRoute, string remedy)
    {
        await StartAsync(builder => (declaresRoute ? builder.AddRoute("work", RouteSpec.ForWorkers) : builder)
            .AddJob<int>("numbers", "work").AddHandler<int, InboxHandler<int>>()
            .AddJob<string>("only-scheduled", "work"));

        Assert.Equal([$"No job reaches the handler of Int32 in this application. {remedy}"], _log);
    }

    [Fact]
    public async Task A_handler_without_its_type_and_one_for_notifications_without_any_worker_are_reported()
    {
        await StartAsync(builder => builder
            .AddHandler<int, InboxHandler<int>>().AddHandler<JobNotification, InboxHandler<JobNotification>>());

        Assert.Collection(
            _log,
            line => Assert.EndsWith("Register its type with AddJob<Int32>.", line),
            line => Assert.EndsWith("Call AddWorker for the route of its jobs.", line));
    }

    [Fact]
    public async Task Beside_webhooks_only_a_handler_on_a_pull_route_is_reported()
    {
        await using var app = await TestApplication.StartAsync(builder => _log.AddTo(builder
            .AddJob<int>("numbers", "hook").AddHandler<int, InboxHandler<int>>()
            .AddHandler<JobNotification, InboxHandler<JobNotification>>()
            .AddRoute("work", RouteSpec.ForWorkers)
            .AddJob<string>("texts", "work").AddHandler<string, InboxHandler<string>>()));

        Assert.Contains("handler of String", Assert.Single(_log));
    }

    private static bool IsAboutWaitingJobs(string line) => line.Contains("Its jobs wait", StringComparison.Ordinal);

    private async Task AddWaitingJobAsync(string route, string collection, RouteSpec spec)
    {
        await Routes.PutAsync(route, spec);
        await _cluster.Client.Jobs(collection).CreateAsync(new JobSpec { Route = route, Delay = Hour, Meta = "{}" });
    }

    private async Task WaitForLineAsync(string text, TimeSpan clockStep = default)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!_log.Any(line => IsAboutWaitingJobs(line) && line.Contains(text, StringComparison.Ordinal)))
        {
            await timer.WaitForNextTickAsync(patience.Token);
            _retryClock.Advance(clockStep);
        }
    }

    private Task StartAsync(Action<TimeMachineBuilder> register)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var registration = builder.Services.AddTimeMachine(options =>
        {
            options.Urls.Add(_cluster.Url);
            options.RetryClock = _retryClock;
            options.RetryFor = TimeSpan.Zero;
            options.TryTimeout = TimeSpan.FromDays(1);
        });
        register(registration);
        _log.AddTo(registration);
        _hosts.Add(builder.Build());
        return _hosts[^1].StartAsync();
    }
}
