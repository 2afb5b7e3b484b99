using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>Decides when each worker runs, so that a start that waits for its own job does not wait for ever.</summary>
/// <remarks>Such a start looks like a long migration, so the exception is as narrow as possible. A job that this
/// process has written must have been due for <see cref="ApplicationStart.Patience"/>. Only the worker of its route
/// then runs, and only until that job is done. A pull cannot ask for one job, so the worker declines all others.
/// </remarks>
internal sealed partial class EarlyWork(ApplicationStart start, OwnJobs jobs, IServiceProvider services) : IDisposable
{
    private const int PausesPerReminder = 60;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Applies if the route cannot be read.</summary>
    private static readonly TimeSpan RetryForDefault = TimeSpan.FromDays(3);

    /// <summary>A declined job returns within half of this time.</summary>
    private static readonly TimeSpan DeclineReserve = TimeSpan.FromMinutes(2);

    private static readonly JobResult NotYet = JobResult.Decline.Because("The application has not started yet.");

    private readonly ILogger _log = services.GetService<ILogger<JobWorker>>() ?? NullLogger<JobWorker>.Instance;
    private readonly CancellationTokenSource _disposed = new();
    private readonly ConcurrentDictionary<string, EarlyRoute> _routes = new();
    private readonly Lock _gate = new();
    private volatile Turns _turns = new([], IsForAll: false);
    private Task? _watch;

    /// <summary>Whether the workers take all jobs.</summary>
    public bool IsOver => (start.HasStarted && WaitForFirstRound().IsCompleted) || _turns.IsForAll;

    /// <summary>After the start, waits for a limited time until the options that the code has removed are reset.
    /// <see cref="DeclarationWatch"/> sets it if it runs rounds.</summary>
    public Func<Task> WaitForFirstRound { get; set; } = static () => Task.CompletedTask;

    private bool MayNeedTurns => !IsOver && !start.IsInspected && !(start.HasFailed && _turns.Routes.Count == 0);

    private TimeMachineClient Client => services.GetRequiredService<TimeMachineClient>();

    /// <summary>Runs a worker whenever it may, until it is stopped.</summary>
    /// <param name="route">The worker's route.</param>
    /// <param name="handler">Its handler.</param>
    /// <param name="run">Runs the worker with a handler, until a token is canceled.</param>
    /// <param name="stop">Stops the worker.</param>
    public async Task RunAsync(
        string route, JobHandler handler, Func<JobHandler, CancellationToken, Task> run, CancellationToken stop)
    {
        var watch = JoinWatchAsync();
        while (await WaitAsync(() => IsOver || _turns.Routes.Contains(route), watch, stop).ConfigureAwait(false))
        {
            if (IsOver)
            {
                await run(handler, stop).ConfigureAwait(false);
                return;
            }

            using var turn = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var running = run((job, token) => HandleAsync(_routes[route], handler, job, token), turn.Token);

            // The next round reports a failure of the watch.
            Task end = WaitAsync(() => IsOver || !_turns.Routes.Contains(route), watch, stop);
            await Task.WhenAny(end, running).ConfigureAwait(false);
            if (!IsOver)
            {
                await turn.CancelAsync().ConfigureAwait(false);
            }

            await running.ConfigureAwait(false);
        }
    }

    /// <summary>The source has no timer, and the watch still uses it.</summary>
    public void Dispose() => _disposed.Cancel();

    /// <returns>False if the worker is stopped.</returns>
    private async Task<bool> WaitAsync(Func<bool> isMet, Task watch, CancellationToken stop)
    {
        for (var turns = _turns; !stop.IsCancellationRequested && !isMet(); turns = _turns)
        {
            Task change = Task.WhenAny(turns.Replaced.Task, watch).WaitAsync(stop);
            await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (watch.IsCompleted)
            {
                await watch.WaitAsync(CancellationToken.None).ConfigureAwait(false);
                return IsOver && !stop.IsCancellationRequested;
            }
        }

        return !stop.IsCancellationRequested;
    }

    private async Task<JobResult> HandleAsync(
        EarlyRoute route, JobHandler handler, PulledJob job, CancellationToken token)
    {
        var own = jobs.Find(job);
        if (!IsOver && (own is null || start.HasFailed) && SurvivesDecline(job, route))
        {
            return NotYet;
        }

        Interlocked.Increment(ref route.RunningCount);
        try
        {
            var result = await handler(job, token).ConfigureAwait(false);
            own?.IsHandled = result is { IsNever: true } || result == JobResult.Done;
            return result;
        }
        finally
        {
            Interlocked.Decrement(ref route.RunningCount);
        }
    }

    /// <summary>A job that is declined at the end of its time for retries becomes dead. It must rather run early.
    /// </summary>
    private bool SurvivesDecline(PulledJob job, EarlyRoute route)
    {
        var triedSince = job.Attempt > 1 ? job.TriggerTime : route.Since;
        return start.Time.GetUtcNow() - triedSince + DeclineReserve < route.RetryFor;
    }

    private Task JoinWatchAsync()
    {
        lock (_gate)
        {
            _watch ??= WatchAsync();
            return _watch.WaitAsync(CancellationToken.None);
        }
    }

    /// <summary>Ends when the application has started, or is disposed of.</summary>
    private async Task WatchAsync()
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token);
        var started = WaitForStartAsync(ended.Token);
        var turns = GiveTurnsAsync(ended.Token);
        await Task.WhenAny(started, turns).ConfigureAwait(false);
        if (!turns.IsFaulted)
        {
            await started.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await ended.CancelAsync().ConfigureAwait(false);
        jobs.Close();
        await turns.ConfigureAwait(false);
    }

    private async Task WaitForStartAsync(CancellationToken token)
    {
        await start.WaitAsync(token).ConfigureAwait(false);
        await WaitForFirstRound().WaitAsync(token).ConfigureAwait(false);
    }

    private async Task GiveTurnsAsync(CancellationToken token)
    {
        try
        {
            for (var pauseCount = 1; MayNeedTurns; pauseCount++)
            {
                if (pauseCount % PausesPerReminder == 0)
                {
                    LogWaiting();
                }

                await Task.Delay(Pause, start.Time, token).ConfigureAwait(false);
                var previous = _turns;
                _turns = await FindTurnsAsync(token).ConfigureAwait(false);
                previous.Replaced.SetResult();
            }
        }
        catch (Exception error)
            when (error is OperationCanceledException or ObjectDisposedException && token.IsCancellationRequested)
        {
            LogWatchEnded();
        }
    }

    private async Task<Turns> FindTurnsAsync(CancellationToken token)
    {
        if (jobs.OverflowAt <= start.Time.GetUtcNow() - ApplicationStart.Patience && !start.HasFailed)
        {
            LogOverflow(OwnJobs.CountMax);
            return new([], IsForAll: true);
        }

        // A start that has needed one job may need several in a row.
        var patience = _routes.IsEmpty ? ApplicationStart.Patience : TimeSpan.Zero;
        var routes = start.HasFailed ? [] : await SearchAsync(patience, token).ConfigureAwait(false);
        routes.UnionWith(_routes.Where(static one => one.Value.RunningCount > 0).Select(static one => one.Key));
        return new(routes, IsForAll: false);
    }

    private async Task<HashSet<string>> SearchAsync(TimeSpan patience, CancellationToken token)
    {
        try
        {
            var served = services.GetServices<RegisteredWorker>().Select(static worker => worker.Route).ToHashSet();
            var routes = await new OwnJobSearch(Client, jobs, served).RunAsync(patience, token).ConfigureAwait(false);
            foreach (var route in routes.Except(_routes.Keys))
            {
                var retryFor = await ReadRetryForAsync(route, token).ConfigureAwait(false);
                _routes[route] = new(start.Time.GetUtcNow(), retryFor);
                LogEarly(route);
            }

            return routes;
        }
        catch (TimeMachineException failure)
        {
            LogSearchFailed(failure.Message);
            return [];
        }
    }

    private async Task<TimeSpan> ReadRetryForAsync(string route, CancellationToken token)
    {
        try
        {
            return (await Client.Routes().GetAsync(route, token).ConfigureAwait(false))?.Spec.RetryFor
                ?? RetryForDefault;
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == (int)HttpStatusCode.Forbidden)
        {
            return RetryForDefault;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The application has not started yet, and may be waiting for a job that it has scheduled on the route {Route}. "
        + "So such jobs run now, and older ones after the start. To avoid this, schedule them after "
        + "ApplicationStarted.")]
    private partial void LogEarly(string route);

    [LoggerMessage(
        LogLevel.Warning,
        "The application has not started yet, and may be waiting for one of the more than {Count} jobs that it has "
        + "scheduled. So all workers begin now.")]
    private partial void LogOverflow(int count);

    [LoggerMessage(LogLevel.Information, "The workers still wait for the application's start.")]
    private partial void LogWaiting();

    [LoggerMessage(LogLevel.Debug, "The jobs that the start has scheduled will be read again. {Reason}")]
    private partial void LogSearchFailed(string reason);

    [LoggerMessage(LogLevel.Debug, "The workers no longer wait for the start.")]
    private partial void LogWatchEnded();

    /// <summary>The routes whose workers run now.</summary>
    private sealed record Turns(HashSet<string> Routes, bool IsForAll)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed record EarlyRoute(DateTimeOffset Since, TimeSpan RetryFor)
    {
        public int RunningCount;
    }
}
