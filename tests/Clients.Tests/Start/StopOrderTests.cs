using System.Collections.Concurrent;
using MassTransit;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>A host stops while a handler runs, which still needs the application's other services.</summary>
public sealed class StopOrderTests
{
    private readonly ConcurrentQueue<string> _events = new();
    private readonly TaskCompletionSource _running = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_job_ends_before_any_other_service_begins_to_stop(bool isMailerFirst, bool isConcurrent)
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Handle = HandleAsync;
        application.Build(services =>
        {
            var mailer = ServiceDescriptor.Singleton<IHostedService>(new Mailer(_events));
            services.Insert(isMailerFirst ? 0 : services.Count, mailer);
            services.Configure<HostOptions>(host => host.ServicesStopConcurrently = isConcurrent);
        });
        await application.Host.StartAsync();

        await StopDuringJobAsync(application.Host, hasStopped: () => _events.Contains("stopped"));

        Assert.Equal(["job", "stopping", "stop", "stopped"], _events);
        Assert.Equal(JobState.Succeeded, (await application.ReadOldAsync()).State);
    }

    [Fact]
    public async Task The_bus_of_MassTransit_runs_until_the_job_has_ended()
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Build(services => services.AddMassTransit(bus => bus.UsingInMemory())
            .Configure<MassTransitHostOptions>(host => host.WaitUntilStarted = true));
        var bus = application.Host.Services.GetRequiredService<IBusControl>();
        application.Handle = async token =>
        {
            await HandleAsync(token);
            _events.Enqueue($"{bus.CheckHealth().Status}");
        };
        await application.Host.StartAsync();

        await StopDuringJobAsync(application.Host, () => bus.CheckHealth().Status != BusHealthStatus.Healthy);

        Assert.Equal(["job", "Healthy"], _events);
    }

    [Fact]
    public async Task A_running_webhook_ends_before_any_other_service_begins_to_stop()
    {
        await using var application = await TestApplication.StartAsync(builder => builder
            .AddJob<Chore>("chores", "hook").Services
            .AddSingleton<JobHandler<Chore>>(new ChoreHandler(HandleAsync))
            .AddSingleton<IHostedService>(new Mailer(_events)));
        await application.Jobs.ScheduleAsync(new Chore("new"), TimeSpan.Zero);
        var delivery = application.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        await StopDuringJobAsync(application.Services.GetRequiredService<IHost>(), () => !_events.IsEmpty);

        await delivery;
        Assert.Equal(["job", "stopping", "stop", "stopped"], _events);
    }

    [Fact]
    public async Task A_job_is_cut_off_at_the_shutdown_timeout()
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Handle = HandleAsync;
        application.Build(services => services.Configure<HostOptions>(host => host.ShutdownTimeout = StartClock.Tick));
        await application.Host.StartAsync();
        await _running.Task.WaitAsync(StartingApplication.Patience);

        await application.Host.StopAsync().WaitAsync(StartingApplication.Patience);

        Assert.Empty(_events);
        Assert.NotEqual(JobState.Running, (await application.ReadOldAsync()).State);
    }

    private async Task HandleAsync(CancellationToken token)
    {
        _running.TrySetResult();
        await _released.Task.WaitAsync(token);
        _events.Enqueue("job");
    }

    /// <summary>Gives the other services some time to stop too early.</summary>
    private async Task StopDuringJobAsync(IHost host, Func<bool> hasStopped)
    {
        await _running.Task.WaitAsync(StartingApplication.Patience);
        var stop = host.WaitForShutdownAsync();
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        var lookCount = 0;
        await StartingApplication.UntilAsync(() => Task.FromResult(++lookCount == 50 || hasStopped()));
        _released.SetResult();
        await stop.WaitAsync(StartingApplication.Patience);
    }

    private sealed class ChoreHandler(Func<CancellationToken, Task> handle) : JobHandler<Chore>
    {
        public override async Task<JobOutcome> HandleAsync(
            Chore job, AttemptContext context, CancellationToken cancellationToken)
        {
            await handle(cancellationToken);
            return JobOutcome.Done;
        }
    }

    private sealed class Mailer(ConcurrentQueue<string> events) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => NoteAsync("stopping");

        public Task StopAsync(CancellationToken cancellationToken) => NoteAsync("stop");

        public Task StoppedAsync(CancellationToken cancellationToken) => NoteAsync("stopped");

        private Task NoteAsync(string step)
        {
            events.Enqueue(step);
            return Task.CompletedTask;
        }
    }
}
