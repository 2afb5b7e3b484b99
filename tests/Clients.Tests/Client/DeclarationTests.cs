using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Client;

[Collection(nameof(Environment.ExitCode))]
public sealed class DeclarationTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly RouteSpec Hook = new() { WebhookUrl = "https://shop.example/hook", AttemptsMax = 3 };
    private readonly FakeTimeProvider _retryClock = new();
    private readonly List<IHost> _hosts = [];
    private TimeMachineTestServer _cluster = null!;

    private RoutesClient Routes => _cluster.Client.Routes();

    private SchedulesClient Schedules => _cluster.Client.Schedules("timeouts");

    public async ValueTask InitializeAsync() => _cluster = await TimeMachineTestServer.StartAsync();

    public ValueTask DisposeAsync()
    {
        _hosts.ForEach(host => host.Dispose());
        return _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Instances_that_start_at_once_or_again_share_one_route_and_one_schedule()
    {
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Build(Hook).StartAsync()));
        var (route, schedule) = ((await Routes.GetAsync("shop"))!, (await Schedules.GetAsync("hourly"))!);
        await _cluster.AdvanceAsync(Hour / 2);

        await Build(Hook).StartAsync();
        await _cluster.AdvanceAsync(Hour / 2);

        Assert.Equal((1, 3), (route.SecretCount, route.Spec.AttemptsMax));
        Assert.Equal(route.Version, (await Routes.GetAsync("shop"))!.Version);
        Assert.Equal(schedule.Version, (await Schedules.GetAsync("hourly"))!.Version);
        Assert.Single(_cluster.Deliveries);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restart_sets_what_is_declared_and_keeps_what_an_operator_has_changed(bool isPull)
    {
        var declared = (isPull ? RouteSpec.ForWorkers : Hook) with { IsPaused = false };
        await Build(declared).StartAsync();
        await Routes.PatchAsync("shop", RouteSpec.Unchanged with { RatePerSecond = 5, IsPaused = true });
        var hours = new OpenHours { Open = [HoursRange.OnWeekdays("09:00", "17:00")] };
        await Routes.PatchAsync("shop", RouteSpec.Unchanged with { Hours = hours });
        await Schedules.PatchAsync("hourly", new SchedulePatch { KeepLast = 99, Every = 2 * Hour });
        await Schedules.PauseAsync("hourly");

        await Build(declared).StartAsync();
        await Build(declared with { AttemptsMax = 7 }).StartAsync();

        var (route, schedule) = ((await Routes.GetAsync("shop"))!.Spec, (await Schedules.GetAsync("hourly"))!);
        Assert.Equal((7, 5, true), (route.AttemptsMax, route.RatePerSecond, route.IsPaused));
        Assert.Equal("17:00", Assert.Single(route.Hours!.Open).To);
        Assert.Equal((Hour, 99, ScheduleState.Paused), (schedule.Every, schedule.KeepLast, schedule.State));
    }

    [Fact]
    public async Task The_first_job_or_batch_does_not_overtake_its_route()
    {
        var job = await JobsOf(Build(Hook)).ScheduleAsync(new PaymentTimeout(1), Hour);
        await Routes.DeleteAsync("shop", force: true);
        var batch = await JobsOf(Build(Hook)).ScheduleManyAsync([new NewJob<PaymentTimeout>(new(2), job.TriggerTime)]);

        Assert.True(job.IsCreated && batch[0].IsCreated);
    }

    [Fact]
    public async Task An_application_starts_while_the_cluster_is_down_and_declares_when_it_is_back()
    {
        using var network = new FaultyNetwork { Before = _ => FaultyNetwork.BreakAsync() };
        var host = Build(Hook, network);

        await PassTimeUntilAsync(host.StartAsync());
        var failure = await Assert.ThrowsAsync<TimeMachineException>(
            () => JobsOf(host).ScheduleAsync(new PaymentTimeout(1), Hour));
        network.Before = _ => Task.CompletedTask;
        await PassTimeUntilAsync(((BackgroundService)host.Services.GetRequiredService<IHostedService>()).ExecuteTask!);

        Assert.True(failure.Error.IsTransient);
        Assert.NotNull(await Schedules.GetAsync("hourly"));
    }

    [Fact]
    public async Task A_key_without_the_scope_fails_the_start_with_a_remedy()
    {
        using var nodes = new ScriptedNodes(ScriptedNodes.Responds(
            403, """{"error":"The key does not have the scope admin:default.","code":"E025"}"""));

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => Build(Hook, nodes).StartAsync());

        Assert.Matches("route 'shop' .* database 'default'.* scope admin:default.* Use a key", failure.Message);
    }

    [Fact]
    public async Task An_older_shared_node_fails_the_start_and_names_the_step()
    {
        using var nodes = new ScriptedNodes(ScriptedNodes.Responds(404, """{"error":"No such path.","code":"E026"}"""));

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => Build(Hook, nodes).StartAsync());

        Assert.EndsWith("Upgrade all nodes first.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_after_the_start_ends_the_application_with_the_status_1()
    {
        await Routes.PutAsync("shop", Hook);
        using var network = new FaultyNetwork { Before = _ => FaultyNetwork.BreakAsync() };
        var host = Build(RouteSpec.ForWorkers, network);
        await PassTimeUntilAsync(host.StartAsync());

        network.Before = _ => Task.CompletedTask;
        await PassTimeUntilAsync(Task.WhenAny(host.WaitForShutdownAsync()));

        var status = Environment.ExitCode;
        Environment.ExitCode = 0;
        Assert.Equal(1, status);
    }

    [Fact]
    public async Task A_route_of_the_other_type_fails_the_start()
    {
        await Routes.PutAsync("shop", Hook);

        var host = Build(RouteSpec.ForWorkers);
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Matches("route 'shop' .*type", failure.Message);
    }

    [Fact]
    public async Task A_test_server_keeps_the_declared_settings_and_supplies_the_other_routes()
    {
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddRoute("hook", Hook).AddJob<int>("numbers", "hook")
            .AddRoute("pull", RouteSpec.ForWorkers with { AttemptsMax = 4 }).AddWorker("pull")
            .AddJob<string>("texts", "undeclared").AddSchedule("a", "@daily", "daily"));

        var routes = await app.Cluster.Client.Routes().ListAsync().ToListAsync();

        Assert.Equal([3, 4, 1_000], routes.Select(route => route.Spec.AttemptsMax ?? 0));
        Assert.NotNull(await app.Jobs.SchedulesOf<string>().GetAsync("daily"));
    }

    [Fact]
    public void A_wrong_declaration_is_refused_at_registration()
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { }).AddRoute("shop", Hook);

        Assert.Throws<ArgumentException>(() => builder.AddRoute("shop", RouteSpec.ForWorkers));
        Assert.Throws<ArgumentException>(() => builder.AddRoute("other", ""));
        Assert.Throws<InvalidOperationException>(() => builder.AddSchedule(new PaymentTimeout(1), "@daily", "a"));
    }

    [Fact]
    public async Task A_refused_declaration_fails_only_the_jobs_whose_route_is_missing()
    {
        var jobs = JobsOf(Build(Hook with { AttemptsMax = -1 }));

        var failure = await Assert.ThrowsAsync<TimeMachineException>(
            () => jobs.ScheduleAsync(new PaymentTimeout(1), Hour));
        await Routes.PutAsync("shop", Hook);

        Assert.Matches("attempts_max.*E010", failure.Message);
        Assert.True((await jobs.ScheduleAsync(new PaymentTimeout(1), Hour)).IsCreated);
    }

    [Fact]
    public async Task A_batch_repeats_only_the_jobs_whose_route_was_missing()
    {
        await Routes.PutAsync("old", Hook);
        var jobs = Build(Hook).Services.GetRequiredService<TimeMachineClient>().Jobs("timeouts");
        var job = new JobSpec { Route = "old", Meta = "1", Delay = Hour };

        var changes = await jobs.CreateManyAsync([job, job with { Id = "a", Route = "shop" }, job]);

        Assert.Equal(("a", 3), (changes[1].Id, await jobs.ListAsync().CountAsync()));
    }

    [Fact]
    public async Task Several_secrets_in_the_settings_replace_those_of_the_route_but_a_single_one_does_not()
    {
        await Build(Hook).StartAsync();
        await Build(Hook, more: builder => builder.Services.Configure<TimeMachineOptions>(options =>
        {
            options.WebhookSecrets.Add(new string('A', 32));
            options.WebhookSecrets.Add(new string('B', 32));
        })).StartAsync();

        await Build(Hook).StartAsync();

        Assert.Equal(2, (await Routes.GetAsync("shop"))!.SecretCount);
    }

    [Fact]
    public async Task A_route_that_moves_to_another_host_gets_the_secret_of_the_settings_but_no_stored_header()
    {
        await Build(Hook).StartAsync();
        await Build(Hook with { WebhookUrl = "http://127.0.0.2:9/" }).StartAsync();
        var moved = (await Routes.GetAsync("shop"))!;
        await Routes.PutAsync("shop", moved.Spec with { Headers = [new("Authorization", "Bearer a")] });

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => Build(Hook).StartAsync());

        Assert.Equal(("http://127.0.0.2:9/", 1), (moved.Spec.WebhookUrl, moved.SecretCount));
        Assert.Contains("must not get the stored headers.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_start_skips_an_ended_schedule_resets_the_zone_of_a_cron_and_uses_no_keys()
    {
        var (job, keyedPaths) = (new PaymentTimeout(1), new List<string>());
        await JobsOf(Build(Hook)).RepeatAsync(job, new() { Cron = "@daily", TimeZone = "Asia/Tokyo" }, "daily");
        using var network = new FaultyNetwork();
        network.Before = request =>
        {
            keyedPaths.AddRange(request.Headers.Contains("Idempotency-Key") ? [request.RequestUri!.AbsolutePath] : []);
            return Task.CompletedTask;
        };

        await Build(Hook with { AttemptsMax = 4 }, network, builder => builder
            .AddSchedule(job, new Recurrence { Every = Hour, EndAt = _cluster.Time.GetUtcNow() - Hour }, "ended")
            .AddSchedule(job, "@daily", "daily")).StartAsync();

        Assert.Null(await Schedules.GetAsync("ended"));
        Assert.Equal("UTC", (await Schedules.GetAsync("daily"))!.TimeZone);
        Assert.Empty(keyedPaths);
    }

    private static IJobScheduler JobsOf(IHost host) => host.Services.GetRequiredService<IJobScheduler>();

    private async Task PassTimeUntilAsync(Task task)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        var bounded = task.WaitAsync(TimeSpan.FromMinutes(5));
        while (!bounded.IsCompleted && await timer.WaitForNextTickAsync())
        {
            _retryClock.Advance(TimeSpan.FromSeconds(1));
        }

        await bounded;
    }

    private IHost Build(RouteSpec route, HttpMessageHandler? network = null, Action<TimeMachineBuilder>? more = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var registration = builder.Services
            .AddTimeMachine(options =>
            {
                options.Urls.Add(_cluster.Url);
                options.WebhookSecrets.Add(TestApplication.Secret);
                (options.Handler, options.RetryClock) = (network, _retryClock);
                (options.RetryFor, options.TryTimeout) = (TimeSpan.Zero, TimeSpan.FromDays(1));
            })
            .AddJob<PaymentTimeout>("timeouts", "shop")
            .AddSchedule(new PaymentTimeout(0), new Recurrence { Every = Hour }, "hourly")
            .AddRoute("shop", route);
        more?.Invoke(registration);
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }
}
