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
    public async Task An_inspected_program_can_use_its_client_but_reaches_no_cluster()
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Build(services =>
        {
            services.AddSingleton(typeof(IServer), CreateToolsServer());
            services.AddTimeMachine(_ => { }).AddJobType((PaymentTimeout job) => { });
        });
        var jobs = application.Jobs;
        var chore = new Chore("new");

        await jobs.ScheduleAsync(chore, TimeSpan.Zero);
        await jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero, "a");
        await jobs.ScheduleManyAsync([new NewJob<Chore>(chore, DateTimeOffset.UnixEpoch)]);
        await jobs.SetAsync(chore, TimeSpan.Zero, "a/b");
        await jobs.DebounceAsync(chore, TimeSpan.Zero, "a");
        await jobs.RunAsync<Chore>("a");
        await jobs.RepeatAsync(chore, new() { Every = TimeSpan.FromDays(1) }, "daily");
        await jobs.SchedulesOf<Chore>().RunAsync("daily");
        await jobs.SchedulesOf<Chore>().PauseAsync("daily");
        await jobs.CancelAllAsync("tag", "value");
        await application.Host.Services.GetRequiredService<TimeMachineClient>().Routes()
            .PutAsync("other", RouteSpec.ForWorkers);
        await application.Host.StartAsync();

        Assert.Null(await jobs.GetAsync<Chore>("old"));
        Assert.Equal(CancelOutcome.NotFound, await jobs.CancelAsync<Chore>("old"));
        Assert.Empty(await jobs.ListAsync<Chore>().ToListAsync());
        Assert.Equal(0, (await jobs.CountAsync<Chore>()).Total);
        Assert.False(await jobs.SchedulesOf<Chore>().DeleteAsync("daily"));
        await application.Host.StopAsync();
        var cluster = application.Cluster.Client;
        Assert.Contains("this change was not stored", Assert.Single(application.Log), StringComparison.Ordinal);
        Assert.Equal((0, 1), (application.PullCount, (await cluster.CountAsync()).Total));
        Assert.Equal("work", Assert.Single(await cluster.Routes().ListAsync().ToListAsync()).Id);
        Assert.Empty(await cluster.ListSchedulesAsync().ToListAsync());
    }

    [Fact]
    public async Task A_tool_gets_the_endpoints_of_a_program_whose_start_waits_for_a_job()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRouting().AddSingleton(typeof(IServer), CreateToolsServer());
        builder.Services
            .AddTimeMachine(options => options.RetryClock = new StartClock(TimeProvider.System) { IsImpatient = true })
            .AddJobType((Chore job) => { });
        builder.Services.AddSingleton<IHostedService>(services => new StartStep(async () =>
        {
            await services.GetRequiredService<IJobScheduler>().ScheduleAsync(new Chore("new"), TimeSpan.Zero);
            await new TaskCompletionSource().Task;
        }));
        await using var app = builder.Build();
        app.MapGet("/hello", () => "hello");

        var start = app.StartAsync();
        await StartingApplication.UntilAsync(
            () => Task.FromResult(app.Lifetime.ApplicationStarted.IsCancellationRequested || start.IsCompleted));

        Assert.False(start.IsCompleted);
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

    public class NoopServer : IServer
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose() => GC.SuppressFinalize(this);
    }
}
