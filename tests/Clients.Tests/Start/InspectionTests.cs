using System.Reflection;
using System.Reflection.Emit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>A program that a tool has loaded. tests/Platforms/packages.sh builds one with the real tool.</summary>
public sealed class InspectionTests
{
    [Fact]
    public async Task Each_call_of_an_inspected_program_throws_and_reaches_no_cluster()
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Build(services => services.AddSingleton(typeof(IServer), CreateToolsServer())
            .AddTimeMachine(_ => { }).AddJobType((PaymentTimeout job) => { }));
        var jobs = application.Jobs;
        var chore = new Chore("new");
        Func<Task>[] calls =
        [
            () => jobs.ScheduleAsync(chore, TimeSpan.Zero),
            () => jobs.ScheduleManyAsync([new NewJob<Chore>(chore, DateTimeOffset.UnixEpoch)]),
            () => jobs.SetAsync(chore, TimeSpan.Zero, "a/b"),
            () => jobs.DebounceAsync(chore, TimeSpan.Zero, "a"),
            () => jobs.RepeatAsync(chore, new() { Every = TimeSpan.FromDays(1) }, "daily"),
            () => jobs.CancelAllAsync("tag", "value"),
            () => jobs.CancelAsync<Chore>("old"),
            () => jobs.GetAsync<Chore>("old"),
            () => jobs.CountAsync<Chore>(),
        ];

        foreach (var call in calls)
        {
            var refusal = await Assert.ThrowsAnyAsync<TimeMachineException>(call);
            Assert.Contains("only to inspect it", refusal.Message, StringComparison.Ordinal);
        }

        await application.Host.StartAsync();
        await application.Host.StopAsync();
        var cluster = application.Cluster.Client;
        Assert.Empty(application.Log);
        Assert.Equal((0, 1), (application.PullCount, (await cluster.CountAsync()).Total));
        Assert.Equal("work", Assert.Single(await cluster.Routes().ListAsync().ToListAsync()).Id);
        Assert.Empty(await cluster.ListSchedulesAsync().ToListAsync());
    }

    [Fact]
    public async Task A_tool_gets_the_endpoints_of_a_program_whose_background_service_fails_to_schedule_a_job()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRouting().AddSingleton(typeof(IServer), CreateToolsServer());
        builder.Services.AddHostedService<Seeding>().AddTimeMachine().AddJobType((Chore job) => { });
        var app = builder.Build();
        app.MapGet("/hello", () => "hello");

        // The tool catches this, as it does each exception of a program that has started.
        await Assert.ThrowsAsync<TimeMachineException>(() => app.RunAsync().WaitAsync(StartingApplication.Patience));

        Assert.Single(app.Services.GetRequiredService<EndpointDataSource>().Endpoints);
    }

    [Fact]
    public async Task An_application_with_its_own_server_runs_jobs()
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Build(services => services.AddSingleton<IServer, NoopServer>());

        await application.Host.StartAsync();

        await application.WaitForAsync("old");
    }

    /// <summary>Each tool's assembly has a server that does nothing, and the class that loads the program.</summary>
    private static Type CreateToolsServer()
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new("SomeTool"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("SomeTool");
        module.DefineType("Microsoft.Extensions.Hosting.HostFactoryResolver").CreateType();
        return module.DefineType("Server", TypeAttributes.Public, typeof(NoopServer)).CreateType();
    }

    private sealed class Seeding(IJobScheduler jobs) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            jobs.ScheduleAsync(new Chore("new"), TimeSpan.Zero, cancellationToken: stoppingToken);
    }

    public class NoopServer : IServer
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose() => GC.SuppressFinalize(this);
    }
}
