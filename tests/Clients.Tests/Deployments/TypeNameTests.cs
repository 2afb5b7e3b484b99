using System.Collections.Concurrent;
using System.Reflection.Emit;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using TimeMachine.Clients.Tests.Client;
using TimeMachine.Clients.Tests.Start;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>Two applications in one database have a job type with the name <c>send-email</c>.</summary>
public sealed class TypeNameTests : DeploymentTestBase
{
    private const string Name = "send-email";

    [Theory]
    [InlineData(null, null)]
    [InlineData(Name, null)]
    [InlineData(null, Name)]
    public async Task The_second_does_not_start_and_changes_nothing(string? shopName, string? clinicName)
    {
        await DeployAsync(Handles<Shop.SendEmail>(shopName, attemptsMax: 3), "shop");

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => DeployAsync(Handles<Clinic.SendEmail>(clinicName, attemptsMax: 7), "clinic"));

        Assert.Matches("'shop' handles its jobs as .*Shop.SendEmail.*Name.*Database", failure.Message);
        Assert.Equal(3, (await Routes.GetAsync(Name))!.Spec.AttemptsMax);
        Assert.Empty(await DeployAsync(Handles<Shop.SendEmail>(shopName, attemptsMax: 3), "shop"));
    }

    [Fact]
    public async Task The_second_takes_no_job_if_it_has_started_while_the_cluster_was_down()
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");
        var clinic = Build(builder => builder.AddJobType((Clinic.SendEmail job) => { }), one => one.Application = "c");
        var paths = new ConcurrentQueue<string>();
        clinic.Network.Before = request =>
        {
            paths.Enqueue(request.RequestUri!.AbsolutePath);
            return FaultyNetwork.BreakAsync();
        };

        var start = clinic.App.StartAsync();
        await clinic.RunUntilAsync(() => Task.FromResult(start.IsCompleted));
        var countAtStart = paths.Count;
        await clinic.RunUntilAsync(() => Task.FromResult(paths.Count >= countAtStart + 5));

        var health = await ActivatorUtilities.CreateInstance<WorkerHealthCheck>(clinic.App.Services)
            .CheckHealthAsync(new());
        Assert.Equal(["/application/default/c"], paths.Distinct());
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_handler_of_the_separate_calls_counts_as_a_type_with_a_chosen_name(bool isFirst)
    {
        Action<TimeMachineBuilder> separate = builder => builder.AddRoute(Name, Hook)
            .AddJob<Clinic.SendEmail>(Name, route: Name).AddHandler<Clinic.SendEmail, ClinicHandler>();
        await DeployAsync(isFirst ? separate : Handles<Shop.SendEmail>(null), "first");

        await Assert.ThrowsAsync<InvalidOperationException>(
            () => DeployAsync(isFirst ? Handles<Shop.SendEmail>(null) : separate, "second"));

        await DeployAsync(Handles<Shop.SendEmail>(Name), isFirst ? "second" : "first");
        Assert.Empty(await DeployAsync(separate, isFirst ? "first" : "second"));
    }

    [Fact]
    public async Task A_program_that_only_schedules_may_have_its_own_class()
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");

        Assert.Empty(await DeployAsync(
            builder => builder.AddRoute(Name, Hook).AddJob<Clinic.SendEmail>(Name, route: Name), "clinic"));
    }

    [Theory]
    [InlineData("clinic", 0)]
    [InlineData("shop", 1)]
    public async Task After_a_start_during_an_outage_a_job_is_stored_only_once_its_name_is_checked(
        string application, int storedCount)
    {
        var app = await StartDuringOutageAsync(application);
        var sent = EndOutageAsync(app);

        var job = app.App.Services.GetRequiredService<IJobScheduler>()
            .ScheduleAsync(new Clinic.SendEmail(), TimeSpan.FromHours(1));
        await app.RunUntilAsync(() => Task.FromResult(sent.IsCompleted));

        var failure = await Record.ExceptionAsync(() => job);
        Assert.Equal(storedCount == 0 ? "E031" : null, (failure as TimeMachineException)?.Code);
        Assert.Equal(storedCount, await Cluster.Client.Jobs(Name).ListAsync().CountAsync());
    }

    [Fact]
    public async Task After_a_start_during_an_outage_the_job_of_a_grain_also_waits_for_the_check()
    {
        var app = await StartDuringOutageAsync("clinic", code: AddGrainJob<Clinic.SendEmail>);
        var sent = EndOutageAsync(app);

        var job = app.App.Services.GetRequiredService<IJobScheduler>()
            .ScheduleAsync(GrainId.Create("patient", "a").JobFor(new Clinic.SendEmail()), TimeSpan.FromHours(1));
        await app.RunUntilAsync(() => Task.FromResult(sent.IsCompleted));

        Assert.Equal("E031", (await Assert.ThrowsAsync<TimeMachineException>(() => job)).Code);
        Assert.Equal(0, await Cluster.Client.Jobs(Name).ListAsync().CountAsync());
    }

    [Theory]
    [InlineData("clinic", 0)]
    [InlineData("shop", 1)]
    public async Task A_service_that_starts_before_the_declarations_stores_a_job_only_once_its_name_is_checked(
        string application, int storedCount)
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");
        var step = ServiceDescriptor.Singleton<IHostedService>(services => new StartStep(() =>
            services.GetRequiredService<IJobScheduler>().ScheduleAsync(new Clinic.SendEmail(), TimeSpan.FromHours(1))));

        var failure = await Record.ExceptionAsync(() => StartAsync(
            Handles<Clinic.SendEmail>(null) + (builder => builder.Services.Insert(0, step)), application));

        Assert.Equal(storedCount, await Cluster.Client.Jobs(Name).ListAsync().CountAsync());
        Assert.Equal(storedCount == 0 ? "E031" : null, failure is null ? null : ((TimeMachineException)failure).Code);
    }

    [Fact]
    public async Task The_jobs_of_grains_are_told_apart_if_their_classes_have_the_same_full_name()
    {
        await DeployAsync(CloseOf("Shop"), "shop");

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => DeployAsync(CloseOf("Clinic"), "clinic"));

        Assert.Matches(@"\[Close\].*, Shop, and this one as .*\[Close\].*, Clinic", failure.Message);

        static Action<TimeMachineBuilder> CloseOf(string assembly)
        {
            var close = AssemblyBuilder.DefineDynamicAssembly(new(assembly), AssemblyBuilderAccess.Run)
                .DefineDynamicModule(assembly).DefineType("Close", System.Reflection.TypeAttributes.Public);
            return ((Action<TimeMachineBuilder>)AddGrainJob<object>).Method.GetGenericMethodDefinition()
                .MakeGenericMethod(close.CreateType()).CreateDelegate<Action<TimeMachineBuilder>>();
        }
    }

    [Fact]
    public async Task A_job_waits_for_the_check_only_as_long_as_for_a_cluster()
    {
        var app = await StartDuringOutageAsync("clinic", retryFor: TimeSpan.Zero);

        var job = app.App.Services.GetRequiredService<IJobScheduler>()
            .ScheduleAsync(new Clinic.SendEmail(), TimeSpan.FromHours(1));
        await app.RunUntilAsync(() => Task.FromResult(job.IsCompleted));

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => job);
        Assert.Equal((true, false), (failure.Error.IsTransient, failure.Error.MayHaveTakenEffect));
    }

    [Fact]
    public async Task A_host_that_ignores_a_late_refusal_is_unhealthy_with_the_reason()
    {
        var app = await StartDuringOutageAsync("clinic");
        var service = app.App.Services.GetServices<IHostedService>().OfType<DeclarationService>().Single();

        var sent = EndOutageAsync(app);
        await app.RunUntilAsync(() => Task.FromResult(sent.IsCompleted));
        await Assert.ThrowsAsync<InvalidOperationException>(() => service.ExecuteTask!);

        var health = await ActivatorUtilities.CreateInstance<WorkerHealthCheck>(app.App.Services)
            .CheckHealthAsync(new());
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("'shop' handles its jobs as", health.Description);
    }

    [Fact]
    public async Task Both_start_if_both_have_chosen_the_name_or_have_the_same_class()
    {
        await DeployAsync(Handles<Shop.SendEmail>(Name), "shop");

        Assert.Empty(await DeployAsync(Handles<Clinic.SendEmail>(Name), "clinic"));
        Assert.Empty(await DeployAsync(Code(), "mail"));
        Assert.Empty(await DeployAsync(Code(), "reports"));
    }

    [Fact]
    public async Task The_name_is_free_once_the_first_has_removed_its_type()
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");
        await DeployAsync(Code(), "shop");

        Assert.Empty(await DeployAsync(Handles<Clinic.SendEmail>(null), "clinic"));
    }

    [Fact]
    public async Task One_application_may_move_its_class()
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");

        Assert.Empty(await DeployAsync(Handles<Clinic.SendEmail>(null), "shop"));
    }

    [Fact]
    public async Task Two_that_start_at_once_do_not_both_run()
    {
        Task[] starts =
        [
            Task.Run(() => StartAsync(Handles<Shop.SendEmail>(null), "shop")),
            Task.Run(() => StartAsync(Handles<Clinic.SendEmail>(null), "clinic")),
        ];

        await Assert.ThrowsAsync<InvalidOperationException>(() => Task.WhenAll(starts));
    }

    private static Action<TimeMachineBuilder> Handles<T>(string? name, int? attemptsMax = null) =>
        builder => builder.AddJobType<T>(
            () => { }, new() { Name = name, Route = Hook with { AttemptsMax = attemptsMax } });

    /// <summary>Registers the type as a silo does.</summary>
    private static void AddGrainJob<T>(TimeMachineBuilder builder)
    {
        builder.Services.AddSingleton(new SiloWorkers(new()));
        builder.AddGrainJob<T>();
    }

    /// <returns>Completes when the application declares itself again.</returns>
    private static Task EndOutageAsync(Deployment app)
    {
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        app.Network.Before = request =>
        {
            if (request.RequestUri!.AbsolutePath.StartsWith("/application/", StringComparison.Ordinal))
            {
                sent.TrySetResult();
            }

            return Task.CompletedTask;
        };
        return sent.Task;
    }

    /// <summary>Starts a handler of the clinic's class after the shop has taken the name. The host ignores failures.
    /// </summary>
    private async Task<Deployment> StartDuringOutageAsync(
        string application, TimeSpan? retryFor = null, Action<TimeMachineBuilder>? code = null)
    {
        await DeployAsync(Handles<Shop.SendEmail>(null), "shop");
        var app = Build(
            (code ?? Handles<Clinic.SendEmail>(null)) + (builder => builder.Services.Configure<HostOptions>(
                host => host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore)),
            options =>
            {
                options.Application = application;
                options.RetryFor = retryFor ?? TimeSpan.FromDays(1);
            });
        app.Network.Before = _ => FaultyNetwork.BreakAsync();
        var start = app.App.StartAsync();
        await app.RunUntilAsync(() => Task.FromResult(start.IsCompleted));
        return app;
    }

    private sealed class ClinicHandler : JobHandler<Clinic.SendEmail>
    {
        public override Task<JobOutcome> HandleAsync(
            Clinic.SendEmail job, AttemptContext context, CancellationToken token) => Task.FromResult(JobOutcome.Done);
    }
}
