using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>What the end of a handler means once it was told to stop. Real workers use a test server.</summary>
public sealed class StoppedHandlerTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private static readonly JobTypeOptions<Export> OneAttempt = new() { Retries = RetryPlan.None };

    private readonly List<IHost> _hosts = [];
    private readonly Work _work = new();
    private readonly LogLines _log = new();
    private TimeMachineTestServer _cluster = null!;

    private IJobScheduler Jobs => _hosts[0].Services.GetRequiredService<IJobScheduler>();

    public async ValueTask InitializeAsync() => _cluster = await TimeMachineTestServer.StartAsync();

    public async ValueTask DisposeAsync()
    {
        _work.Gate.TrySetResult();
        foreach (var host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }

        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Theory]
    [InlineData("task", JobState.Retrying)]
    [InlineData("value task", JobState.Retrying)]
    [InlineData("void", JobState.Retrying)]
    [InlineData("class", JobState.Retrying)]
    [InlineData("stop reason", JobState.Retrying)]
    [InlineData("explicit done", JobState.Succeeded)]
    [InlineData("no token", JobState.Succeeded)]
    [InlineData("context for the id", JobState.Succeeded)]
    public async Task A_return_after_a_stop_is_a_success_only_if_it_says_so_or_cannot_see_the_stop(
        string shape, JobState state)
    {
        var host = await BeginAsync(builder => _ = shape == "class"
            ? builder.AddJobType<Export, Exporter>(OneAttempt)
            : builder.AddJobType(HandlerOf(shape), OneAttempt));

        await host.StopAsync(new CancellationToken(canceled: true));

        Assert.Equal(state, (await GetAsync("a")).State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failure_that_the_handler_returns_after_it_is_cut_off_costs_no_attempt(bool givesUp)
    {
        var host = await BeginAsync(builder => builder.AddJobType(CatchAllAsync, OneAttempt));

        await host.StopAsync(new CancellationToken(canceled: true));

        Assert.Equal(JobState.Retrying, (await GetAsync("a")).State);

        async Task<JobOutcome> CatchAllAsync(CancellationToken token)
        {
            _work.Events.Enqueue("a has begun");
            await _work.Gate.Task.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return givesUp ? JobOutcome.Never : JobOutcome.RetryAfter(TimeSpan.FromSeconds(5));
        }
    }

    [Fact]
    public async Task A_return_after_the_timeout_is_a_failure()
    {
        var options = new JobTypeOptions<Export> { Retries = RetryPlan.None, Timeout = TimeSpan.FromSeconds(2) };
        var host = await BeginAsync(builder => builder.AddJobType(HandlerOf("task"), options));

        await _work.Told.Task.WaitAsync(Patience);
        await host.StopAsync();

        Assert.Equal(JobState.Dead, (await GetAsync("a")).State);
        Assert.Contains(_log, line => line.Contains("JobOutcome.Done", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("task", JobState.Unknown)]
    [InlineData("no token", JobState.Succeeded)]
    public async Task A_return_after_a_lost_lease_counts_only_if_the_handler_cannot_see_the_stop(
        string shape, JobState state)
    {
        var route = RouteSpec.ForWorkers with { Mode = DeliveryMode.AtMostOnce };
        var host = await BeginAsync(builder => builder.AddJobType<Export>(HandlerOf(shape), new() { Route = route }));

        await _cluster.AdvanceAsync(TimeSpan.FromHours(2));
        await _work.Told.Task.WaitAsync(Patience);
        await host.StopAsync();

        Assert.Equal(state, (await GetAsync("a")).State);
    }

    [Fact]
    public async Task A_return_after_the_token_of_a_middleware_is_a_failure()
    {
        var host = await BeginAsync(
            builder => builder.AddJobType(HandlerOf("task"), OneAttempt).AddWorkerMiddleware<Impatience>());

        await WaitForAsync(async () => (await GetAsync("a")).State != JobState.Running);
        await host.StopAsync();

        Assert.Equal(JobState.Dead, (await GetAsync("a")).State);
    }

    [Fact]
    public async Task A_failure_during_the_time_to_finish_costs_no_attempt()
    {
        var host = await BeginAsync(builder => builder.AddJobType(FailAtStopAsync, OneAttempt));

        await host.StopAsync();

        var job = await GetAsync("a");
        Assert.Equal((JobState.Retrying, "postponed"), (job.State, job.Attempts![0].Error));
        Assert.Contains("The mailer is closed.", job.Attempts[0].Message, StringComparison.Ordinal);

        // Its callback runs before that of the worker, because it was registered later.
        async Task FailAtStopAsync(IHostApplicationLifetime lifetime)
        {
            var closed = new TaskCompletionSource();
            lifetime.ApplicationStopping.Register(() => closed.SetException(new IOException("The mailer is closed.")));
            _work.Events.Enqueue("a has begun");
            await closed.Task.ConfigureAwait(false);
        }
    }

    [Fact]
    public async Task A_lane_waits_for_a_cancelled_handler_whose_slot_serves_other_lanes()
    {
        var options = new JobTypeOptions<Export> { Lane = job => job.Customer, Worker = new() { Slots = 1 } };
        await BeginAsync(builder => builder.AddJobType(HangOnceAsync, options));
        await Jobs.ScheduleAsync(new Export("ada"), TimeSpan.Zero, "next");

        await Jobs.CancelAsync<Export>(lane: "ada", id: "a");
        await Jobs.ScheduleAsync(new Export("bob"), TimeSpan.Zero, "other");
        await WaitForAsync(() => _work.Events.Contains("{bob}other has ended"));
        var cancelled = (await Jobs.GetAsync<Export>(lane: "ada", id: "a"))!.Details;
        _work.Gate.SetResult();
        await WaitForAsync(() => _work.Events.Contains("{ada}next has ended"));

        Assert.Equal(JobState.Running, cancelled.State);
        Assert.Equal(
            ["{ada}a has begun", "{ada}a has ended", "{ada}next has begun", "{ada}next has ended"],
            _work.Events.Where(text => text.StartsWith("{ada}", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_lane_waits_for_a_cancelled_handler_only_until_its_timeout()
    {
        await BeginAsync(builder => builder.AddJobType<Export>(HangOnceAsync, new() { Lane = job => job.Customer }));
        await Jobs.ScheduleAsync(new Export("ada"), TimeSpan.Zero, "next");
        await Jobs.CancelAsync<Export>(lane: "ada", id: "a");
        await WaitForAbandonmentAsync();

        await _cluster.AdvanceAsync(TimeSpan.FromHours(2));

        await WaitForAsync(() => _work.Events.Contains("{ada}next has ended"));
    }

    [Theory]
    [InlineData("exclusive")]
    [InlineData("successor")]
    public async Task Another_instance_waits_for_a_cancelled_handler_without_a_time_limit(string kind)
    {
        var options = new JobTypeOptions<Export>
        {
            Exclusive = kind == "exclusive" ? "library" : null,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        await BeginAsync(builder => builder.AddJobType(HangOnceAsync, options));
        await Jobs.CancelAsync<Export>("a");
        var next = kind == "exclusive" ? "b" : "a";
        await Jobs.DebounceAsync(new Export("ada"), TimeSpan.Zero, next);
        await WaitForAbandonmentAsync();

        await StartAsync(builder => builder.AddJobType(HangOnceAsync, options));
        var cancelled = await GetAsync("a");
        _work.Gate.SetResult();
        await WaitForAsync(() => _work.Events.Count == 4);

        Assert.Equal(JobState.Running, cancelled.State);
        Assert.Equal(["a has begun", "a has ended", $"{next} has begun", $"{next} has ended"], _work.Events);
    }

    [Fact]
    public async Task A_stop_ends_the_wait_for_a_cancelled_handler()
    {
        var host = await BeginAsync(builder => builder.AddJobType(HangOnceAsync, OneAttempt));
        await Jobs.CancelAsync<Export>("a");
        await WaitForAbandonmentAsync();

        await host.StopAsync(new CancellationToken(canceled: true));

        Assert.Equal(JobState.Cancelled, (await GetAsync("a")).State);
    }

    private static Task WaitForAsync(Func<bool> condition) => WaitForAsync(() => Task.FromResult(condition()));

    private static async Task WaitForAsync(Func<Task<bool>> condition)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await condition())
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }
    }

    private Delegate HandlerOf(string shape) => shape switch
    {
        "task" => (CancellationToken token) => _work.LoopAsync(() => token.IsCancellationRequested),
        "value task" => (CancellationToken token) =>
            new ValueTask(_work.LoopAsync(() => token.IsCancellationRequested)),
        "void" => (CancellationToken token) => _work.Block(token),
        "stop reason" => (AttemptContext context) => _work.LoopAsync(() => context.StopReason != JobStopReason.None),
        "explicit done" => _work.FinishAsync,
        "no token" => () => _work.LoopAsync(() => _work.Told.Task.IsCompleted),
        _ => (AttemptContext context) => _work.LoopAsync(() => context.JobId == "a" && _work.Told.Task.IsCompleted),
    };

    private async Task HangOnceAsync(AttemptContext context)
    {
        var isFirst = _work.Events.IsEmpty;
        _work.Events.Enqueue($"{context.JobId} has begun");
        await (isFirst ? _work.Gate.Task : Task.CompletedTask);
        _work.Events.Enqueue($"{context.JobId} has ended");
    }

    private Task WaitForAbandonmentAsync() =>
        WaitForAsync(() => _log.Any(line => line.Contains("is still running", StringComparison.Ordinal)));

    private async Task<Job> GetAsync(string id) => (await Jobs.GetAsync<Export>(id))!.Details;

    /// <summary>Starts an application, and returns when the handler of the job "a" is running.</summary>
    private async Task<IHost> BeginAsync(Action<TimeMachineBuilder> configure)
    {
        var host = await StartAsync(configure);
        await Jobs.ScheduleAsync(new Export("ada"), TimeSpan.Zero, "a");
        await WaitForAsync(() => !_work.Events.IsEmpty);
        return host;
    }

    private async Task<IHost> StartAsync(Action<TimeMachineBuilder> configure)
    {
        var application = Host.CreateEmptyApplicationBuilder(null);
        var builder = application.Services.AddSingleton(_work).AddTimeMachine(one => one.Urls.Add(_cluster.Url));
        configure(builder.AddWorkerMiddleware<Witness>());
        _log.AddTo(builder);
        _hosts.Add(application.Build());
        await _hosts[^1].StartAsync();
        return _hosts[^1];
    }

    private sealed record Export(string Customer);

    private sealed class Work
    {
        public ConcurrentQueue<string> Events { get; } = new();

        public TaskCompletionSource Told { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task LoopAsync(Func<bool> mustStop)
        {
            Events.Enqueue("a has begun");
            return WaitForAsync(mustStop);
        }

        public async Task<JobOutcome> FinishAsync(CancellationToken token)
        {
            await LoopAsync(() => token.IsCancellationRequested);
            return JobOutcome.Done;
        }

        public void Block(CancellationToken token)
        {
            Events.Enqueue("a has begun");
            token.WaitHandle.WaitOne(Patience);
        }
    }

    private sealed class Exporter(Work work)
    {
        public Task HandleAsync(Export job, CancellationToken token) =>
            work.LoopAsync(() => job.Customer == "ada" && token.IsCancellationRequested);
    }

    /// <summary>A middleware that sees the stop does not make its handler see it.</summary>
    private sealed class Witness(Work work) : IWorkerMiddleware
    {
        public Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken cancellationToken)
        {
            cancellationToken.Register(() => work.Told.TrySetResult());
            return next(job, cancellationToken);
        }
    }

    private sealed class Impatience : IWorkerMiddleware
    {
        public Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken cancellationToken) =>
            next(job, new CancellationToken(canceled: true));
    }
}
