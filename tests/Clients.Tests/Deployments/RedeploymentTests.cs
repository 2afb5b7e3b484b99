using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>One version of the code follows another.</summary>
public sealed class RedeploymentTests : DeploymentTestBase
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Recurrence Quartz = new() { Cron = "0 0 9 ? * 2", Dialect = CronDialect.Quartz };

    [Theory]
    [InlineData("0 9 * * MON", true)]
    [InlineData("0 9 * * 1", true)]
    [InlineData("0 9 * * MON", false)]
    [InlineData("0 9 * * 1", false)]
    public async Task A_new_expression_is_not_read_in_the_dialect_of_the_old_one(string cron, bool hasRecord)
    {
        await (hasRecord ? DeployAsync(Code(Quartz)) : DeployReleaseAsync(Hook, Quartz));

        var warnings = await DeployAsync(Code(new() { Cron = cron }));

        Assert.Equal(DayOfWeek.Monday, (await ScheduleAsync())!.Next[0].At.DayOfWeek);
        Assert.Equal(hasRecord ? 0 : 1, warnings.Count);
    }

    [Fact]
    public async Task An_ambiguous_expression_without_a_dialect_leaves_the_schedule_as_it_is()
    {
        await DeployAsync(Code(Quartz));

        var failure = await Record.ExceptionAsync(() => DeployAsync(Code(new() { Cron = "0 0 9 ? * 3" })));

        Assert.Contains("write '0 0 9 * * TUE'", $"{failure}", StringComparison.Ordinal);
        Assert.Equal(DayOfWeek.Monday, (await ScheduleAsync())!.Next[0].At.DayOfWeek);
    }

    [Fact]
    public async Task Removed_retries_return_to_their_defaults()
    {
        await DeployAsync(builder => builder.AddJobType<Report>(() => { }, new() { Retries = RetryPlan.None }));

        var warnings = await DeployAsync(builder => builder.AddJobType((Report job) => { }));

        Assert.Equal(1_000, (await RouteAsync()).AttemptsMax);
        Assert.Empty(warnings);
    }

    [Fact]
    public async Task Removed_credentials_are_reset_and_the_record_has_none_of_them()
    {
        var secret = TestApplication.Secret;
        await DeployAsync(Code(route: Hook with { Headers = [new("X-Key", "hunter2")], Secrets = [secret] }));
        var record = (await Cluster.Client.Schedules(Records).GetAsync("shop"))!.Meta;

        await DeployAsync(Code());

        Assert.DoesNotMatch($"hunter2|whsec_|{ApplicationIdentity.HashOf("hunter2")}", record);
        Assert.Null((await RouteAsync()).Headers);
        Assert.Equal(1, (await Routes.GetAsync("report"))!.SecretCount);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_removed_schedule_stops_and_the_route_and_its_jobs_stay(bool keepsType)
    {
        await DeployAsync(Code(Daily));
        await Cluster.Client.Jobs("report").CreateAsync(new JobSpec { Route = "report", Meta = "{}", Delay = Hour });

        await DeployAsync(keepsType ? Code() : _ => { });
        await Cluster.AdvanceAsync(72 * Hour);

        Assert.Null(await ScheduleAsync());
        Assert.Single(Cluster.Deliveries);
        Assert.Empty(await Cluster.Client.ListSchedulesAsync().ToListAsync());
    }

    [Theory]
    [InlineData(ScheduleState.Active)]
    [InlineData(ScheduleState.Paused)]
    public async Task An_operators_changes_outlast_a_removal_and_a_rollback(ScheduleState state)
    {
        await DeployAsync(Code(Daily with { KeepLast = 3 }));
        await Schedules.PatchAsync("report", new SchedulePatch { Jitter = Hour });
        await (state == ScheduleState.Paused ? Schedules.PauseAsync("report") : Task.CompletedTask);

        await DeployAsync(Code());
        await DeployAsync(Code(Daily));

        var schedule = (await ScheduleAsync())!;
        Assert.Equal((state, Hour, 10), (schedule.State, schedule.Jitter, schedule.KeepLast));
    }

    [Fact]
    public async Task A_removed_schedule_that_an_operator_resumes_is_deleted()
    {
        await DeployAsync(Code(Daily));
        await Schedules.PauseAsync("report");
        var running = await StartAsync(Code());

        await Schedules.ResumeAsync("report");
        await running.RunRoundAsync();

        Assert.Null(await ScheduleAsync());
    }

    [Fact]
    public async Task A_schedule_that_a_call_has_taken_over_is_not_deleted()
    {
        await DeployAsync(Code(Daily));
        var next = Build(Code());
        await next.App.Services.GetRequiredService<IJobScheduler>().RepeatAsync(new Report(), Daily, "report");

        await (await next.StartAsync()).StopAsync();

        Assert.Empty(await DeployAsync(Code()));
        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task Without_a_record_each_start_warns_until_the_remedy_is_applied()
    {
        await DeployReleaseAsync(Hook with { AttemptsMax = 1 }, Daily);

        List<string>[] warnings = [await DeployAsync(Code()), await DeployAsync(Code())];

        Assert.All(warnings, lines => Assert.Collection(
            lines,
            line => Assert.Contains("route 'report' has attempts_max = 1, which", line),
            line => Assert.Contains("schedule 'report' of the collection 'report' exists", line)));
        Assert.Equal(1, (await RouteAsync()).AttemptsMax);
        Assert.NotNull(await ScheduleAsync());

        await DeployAsync(Code(Daily, Hook with { AttemptsMax = 1 }));

        Assert.Empty(await DeployAsync(Code()));
        Assert.Equal(1_000, (await RouteAsync()).AttemptsMax);
        Assert.Null(await ScheduleAsync());
    }

    [Fact]
    public async Task A_dialect_without_a_record_stays_with_its_expression_and_is_reported()
    {
        await DeployReleaseAsync(Hook, Quartz);

        var warnings = await DeployAsync(Code(Quartz with { Dialect = null }));

        Assert.Contains("is read in the dialect quartz", Assert.Single(warnings));
        Assert.Equal(CronDialect.Quartz, (await ScheduleAsync())!.Dialect);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_default_of_the_node_is_not_taken_for_an_earlier_value(bool isPull)
    {
        var route = isPull ? RouteSpec.ForWorkers : Hook;
        await DeployReleaseAsync(route, Daily);

        Assert.Empty(await DeployAsync(Code(Daily, route)));
    }

    [Fact]
    public async Task A_field_and_a_schedule_that_a_release_has_brought_back_are_reported()
    {
        await DeployAsync(Code(Daily, Hook with { AttemptsMax = 1 }));
        await DeployAsync(Code());
        await DeployAsync(Code());
        await DeployReleaseAsync(Hook with { AttemptsMax = 1 }, Daily);

        Assert.Collection(
            await DeployAsync(Code()),
            line => Assert.Contains("attempts_max = 1", line),
            line => Assert.Contains("no record of who", line));
        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task The_record_of_the_format_page_is_understood()
    {
        const string Golden = """
            {"format":1,"is_shared":false,"codes":[],
             "entries":{"/report":{"state":0,"by":"1f","set":{"attempts_max":"b7b41276360564d4"}}}}
            """;
        await Routes.PutAsync("report", Hook with { AttemptsMax = 1 });
        await Cluster.Client.Schedules("timemachine-declarations")
            .PutAsync(new ScheduleSpec(Daily) { Id = "shop", Route = "report", Meta = Golden });

        await DeployAsync(Code());

        Assert.Equal(1_000, (await RouteAsync()).AttemptsMax);
    }

    [Theory]
    [InlineData("""{"format":2}""", "newer format")]
    [InlineData("[]", "cannot be read")]
    [InlineData("""{"entries":{"/report":{"intended":[null]}}}""", "cannot be read")]
    public async Task A_record_that_is_not_understood_is_left_alone(string meta, string warning)
    {
        var records = Cluster.Client.Schedules(Records);
        await Routes.PutAsync("report", Hook);
        await records.PutAsync(new ScheduleSpec(Daily) { Id = "shop", Route = "report", Meta = meta });

        Assert.Contains(warning, Assert.Single(await DeployAsync(Code(Daily))));

        Assert.NotNull(await ScheduleAsync());
        Assert.Equal(meta, (await records.GetAsync("shop"))!.Meta);
    }

    [Fact]
    public async Task A_crash_after_any_request_leaves_the_knowledge_of_who_set_a_field()
    {
        for (var (count, hasCrashed) = (1, true); hasCrashed; count++)
        {
            await DeployAsync(Code(route: Hook with { Concurrency = 2 }));
            hasCrashed = await Build(Code(Daily, Hook with { AttemptsMax = 3 })).CrashAsync(count);

            var next = await StartAsync(Code());
            await next.RunRoundAsync(Deployment.Silence);
            await next.StopAsync();

            Assert.Equal((1_000, null), ((await RouteAsync()).AttemptsMax, (await RouteAsync()).Concurrency));
            Assert.Null(await ScheduleAsync());
            Assert.Empty(WarningsOf(next));
        }
    }

    [Fact]
    public async Task A_start_that_fails_removes_nothing()
    {
        await DeployAsync(Code(Daily, Hook with { AttemptsMax = 1 }));
        var failing = Build(Code() + (builder => builder.Services.AddHostedService<LateFailure>()));

        await Assert.ThrowsAsync<TimeoutException>(() => failing.App.StartAsync());

        Assert.Equal(1, (await RouteAsync()).AttemptsMax);
        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task An_instance_that_runs_no_jobs_declares_and_removes_nothing()
    {
        var off = await Build(Code(), options => options.RunsJobs = false).StartAsync();
        var failure = await Assert.ThrowsAsync<TimeMachineException>(
            () => off.App.Services.GetRequiredService<IJobScheduler>().ScheduleAsync(new Report(), Hour));
        Assert.Empty(await Routes.ListAsync().ToListAsync());
        await DeployAsync(Code(Daily));

        await Build(Code(), options => options.RunsJobs = false).StartAsync();

        Assert.Contains("RunsJobs is false", failure.Message);
        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task A_route_for_notifications_or_alerts_may_be_declared_last()
    {
        var app = await StartAsync(builder => builder
            .AddRoute("a", Hook with { WebhookUrl = "", Type = "pull", OnDead = "b" })
            .AddJob<int>("numbers", "a").AddSchedule(1, Daily with { Alert = new(Hour, "c") }, "daily")
            .AddRoute("b", RouteSpec.ForWorkers with { OnDead = "c" })
            .AddRoute("c", RouteSpec.ForWorkers));

        Assert.Empty(app.Log);
    }

    [Fact]
    public async Task A_start_of_any_size_is_one_request_and_so_is_a_round()
    {
        var first = await StartAsync(Large);
        var ofFirst = first.Requests.ToList();
        await first.StopAsync();
        var app = await StartAsync(Large);
        var ofRestart = app.Requests.ToList();
        app.Requests.Clear();

        await app.RunRoundAsync(Hour);

        Assert.All([ofFirst, ofRestart, [.. app.Requests]], requests =>
            Assert.Equal(["POST /application/default/shop"], requests.Where(one => one.Contains("/shop"))));
        Assert.DoesNotContain(ofFirst, request => request.Contains("/route/") || request.Contains("/schedule/"));
        Assert.Equal(100, await Cluster.Client.ListSchedulesAsync().CountAsync());

        static void Large(TimeMachineBuilder builder)
        {
            builder.AddJob<int>("numbers", "route-0");
            for (var i = 0; i < 100; i++)
            {
                builder.AddRoute($"route-{i}", RouteSpec.ForWorkers with { AttemptsMax = 3, KeepResponses = false })
                    .AddSchedule(i, "@daily", $"schedule-{i}");
            }
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restart_connects_a_schedule_to_a_route_that_was_created_again(bool isByOperator)
    {
        await DeployAsync(Code(Daily));
        await Routes.DeleteAsync("report", force: true);
        await Cluster.AdvanceAsync(Hour);
        await (isByOperator ? Routes.PutAsync("report", Hook) : Task.CompletedTask);

        await DeployAsync(Code(Daily));
        await Cluster.AdvanceAsync(24 * Hour);

        Assert.Single(Cluster.Deliveries);
    }

    [Fact]
    public async Task So_it_does_if_the_code_does_not_declare_the_route()
    {
        Action<TimeMachineBuilder> code = builder => builder.AddJob<int>("numbers", "hook").AddSchedule(1, Daily, "a");
        await Routes.PutAsync("hook", Hook);
        await DeployAsync(code);
        await Routes.DeleteAsync("hook", force: true);
        await Cluster.AdvanceAsync(Hour);
        await Routes.PutAsync("hook", Hook);

        await DeployAsync(code);
        await Cluster.AdvanceAsync(24 * Hour);

        Assert.Single(Cluster.Deliveries);
    }

    [Fact]
    public async Task Nothing_is_removed_beside_a_record_that_is_not_understood()
    {
        await DeployAsync(Code(Daily));
        await Cluster.Client.Schedules(Records)
            .PutAsync(new ScheduleSpec(Daily) { Id = "newer", Route = "report", Meta = """{"format":2}""" });

        Assert.Contains("newer format", Assert.Single(await DeployAsync(Code())));

        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task A_record_that_is_too_large_is_reported_and_the_declarations_still_apply()
    {
        var name = new string('ü', 250);

        var warnings = await DeployAsync(builder => Enumerable.Range(0, 170).ToList()
            .ForEach(i => builder.AddRoute($"{name}{i}", RouteSpec.ForWorkers)));

        Assert.Contains("256 KiB", Assert.Single(warnings));
        Assert.Equal(170, await Routes.ListAsync().CountAsync());
    }

    [Fact]
    public async Task A_bad_name_fails_the_start()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(Code(), "{shop}"));

        Assert.Contains("setting Application", failure.Message);
    }

    [Fact]
    public async Task A_test_server_treats_a_second_version_as_a_deployment_but_not_an_unrelated_application()
    {
        await using var first = await ConnectAsync(Code(Daily));
        await using var unrelated = await ConnectAsync(builder => builder.AddRoute("other", Hook));
        Assert.NotNull(await ScheduleAsync());

        await using var second = await ConnectAsync(Code());

        Assert.Null(await ScheduleAsync());
    }

    /// <summary>Leaves what the start of a release without a record leaves.</summary>
    private async Task DeployReleaseAsync(RouteSpec route, Recurrence schedule)
    {
        await Routes.PutAsync("report", route with { KeepDelivered = true });
        await Schedules.PutAsync(new ScheduleSpec(schedule) { Id = "report", Route = "report", Meta = "{}" });
    }

    private sealed class LateFailure : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.FromException(new TimeoutException());

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
