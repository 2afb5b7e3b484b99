using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>An application's services, such as its web server, start before its local node is up. While a test holds
/// the directory's lock, the node cannot start.</summary>
public sealed class EarlyServiceTests : IDisposable
{
    private readonly TmShell _tm = new();
    private readonly LastService _last = new();
    private readonly FileStream _lock;

    public EarlyServiceTests()
    {
        Directory.CreateDirectory(Data);
        _lock = new FileStream($"{Data}/lock", FileMode.Create, FileAccess.Write, FileShare.None);
    }

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _lock.Dispose();
        _tm.Dispose();
    }

    [Fact]
    [Extended]
    public async Task Services_start_at_once_and_their_calls_wait_for_the_node_and_the_declarations()
    {
        await using var application = Create();
        var start = application.StartAsync();
        await _last.WaitForStartAsync();

        var route = application.Client.Routes().GetAsync("greeting", Token);
        await application.WaitForHealthAsync(HealthStatus.Unhealthy);
        await _lock.DisposeAsync();

        Assert.NotNull(await route);
        await start;
        Assert.Contains($"{application.Url}/console", application.Log.All);
    }

    [Fact]
    public async Task A_waiting_call_can_be_canceled()
    {
        await using var application = Create();
        var start = application.StartAsync();
        await _last.WaitForStartAsync();
        using var cancel = new CancellationTokenSource();

        var route = application.Client.Routes().GetAsync("greeting", cancel.Token);
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => route);
        Assert.False(start.IsCompleted);
    }

    [Fact]
    public async Task A_node_that_cannot_start_fails_the_waiting_calls_and_the_start_with_its_cause()
    {
        await using var application = Create("LocalNode:Webhooks:AllowLoopbak=true");
        var start = application.StartAsync();
        await _last.WaitForStartAsync();

        var route = application.Client.Routes().GetAsync("greeting", Token);
        await _lock.DisposeAsync();

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => route);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => start);
        Assert.Contains("AllowLoopbak", failure.Message, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(refusal.Message, failure.Message);
        Assert.False(failure.Error.IsTransient);
    }

    [Fact]
    public async Task The_start_fails_even_if_a_service_stops_the_host_because_its_call_has_failed()
    {
        await using var application = Create("LocalNode:Webhooks:AllowLoopbak=true");
        var start = application.StartAsync();
        await _last.WaitForStartAsync();
        var route = application.Client.Routes().GetAsync("greeting", Token);
        await _lock.DisposeAsync();

        await Assert.ThrowsAsync<TimeMachineException>(() => route);
        application.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await Assert.ThrowsAsync<InvalidOperationException>(() => start);
    }

    [Fact]
    public async Task A_failed_start_reports_no_failure_of_the_packages_services()
    {
        await using var application = Create("LocalNode:Webhooks:AllowLoopbak=true");
        var services = application.Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();
        var start = application.StartAsync();
        await _last.WaitForStartAsync();
        await _lock.DisposeAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => start);

        // This is all that the disposal of a host does with them.
        services.ForEach(static service => service.Dispose());

        Assert.NotEmpty(services);
        await Task.WhenAll(services.Select(static service => service.ExecuteTask!));
        Assert.DoesNotContain("keeps trying", application.Log.All);
    }

    [Fact]
    [Extended]
    public async Task A_refused_declaration_fails_the_waiting_calls_and_the_start()
    {
        await using var application = new LocalApplication(Data, services =>
        {
            services.AddTimeMachine(static _ => { }).AddRoute("hook", "http://127.0.0.1:9/refused");
            Configure(services);
        });
        var start = application.StartAsync();
        await _last.WaitForStartAsync();

        var job = application.Jobs.ScheduleAsync(new Greeting("Ada"), after: TimeSpan.Zero, cancellationToken: Token);
        await _lock.DisposeAsync();

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => job);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => start);
        Assert.Contains("loopback", refusal.Message, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(refusal.Message, failure.Message);
    }

    [Fact]
    public async Task A_stop_ends_the_start_without_an_error_and_no_call_waits_on()
    {
        await using var application = Create();
        var start = application.StartAsync();
        await _last.WaitForStartAsync();
        var route = application.Client.Routes().GetAsync("greeting", Token);

        application.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await start;
        await application.StopAsync();

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => route);
        Assert.Equal("The application has stopped.", failure.Message);
    }

    [Fact]
    [Extended]
    public async Task A_stop_does_not_kill_a_starting_node()
    {
        await _lock.DisposeAsync();
        await using var application = Create();
        var start = application.StartAsync();
        await _last.WaitForStartAsync();

        application.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await start;
        await application.StopAsync();

        Assert.Contains("status 0", application.Log.All);
    }

    [Fact]
    public async Task No_service_starts_on_a_directory_that_cannot_be_used()
    {
        Directory.CreateDirectory($"{Data}/node2");
        await using var application = Create();

        await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.False(_last.HasStarted);
    }

    [Fact]
    public async Task The_node_begins_while_the_host_creates_its_services()
    {
        await _lock.DisposeAsync();
        using var mayCreate = new ManualResetEventSlim();
        await using var application = new LocalApplication(Data, services => services.AddHostedService(_ =>
        {
            mayCreate.Wait(Token);
            return _last;
        }));

        var start = Task.Run(() => application.StartAsync(), Token);
        await application.Log.SeenAsync("creates a new, empty store");

        Assert.False(_last.HasStarted);
        mayCreate.Set();
        await _last.WaitForStartAsync();
        application.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await start;
    }

    [Fact]
    public async Task Services_that_are_created_without_a_start_begin_no_node()
    {
        await _lock.DisposeAsync();
        Directory.Delete(Data, recursive: true);
        var application = Create();

        Assert.NotEmpty(application.Services.GetServices<IHostedService>());
        await application.DisposeAsync();

        Assert.False(Directory.Exists(Data));
    }

    /// <summary>A call that did not wait would fail, because it gets only one try.</summary>
    private LocalApplication Create(params string[] settings) =>
        new(Data, Configure, ["RetryFor=00:00:00", .. settings]);

    private void Configure(IServiceCollection services) => services.AddHostedService(_ => _last)
        .Configure<TimeMachineOptions>(static options => options.RetryClock = new PatientClock());

    /// <summary>Ends the client's pauses, but none of its limits, such as the wait for the declarations.</summary>
    private sealed class PatientClock : TimeProvider
    {
        private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > PauseMax ? Timeout.InfiniteTimeSpan : dueTime, period);
    }

    /// <summary>Stands for the web server, which starts after all other services.</summary>
    private sealed class LastService : IHostedService
    {
        private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool HasStarted => _started.Task.IsCompleted;

        public Task WaitForStartAsync() => _started.Task.WaitAsync(TimeSpan.FromMinutes(5), Token);

        public Task StartAsync(CancellationToken cancellationToken)
        {
            _started.SetResult();
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
