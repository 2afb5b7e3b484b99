using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Waits for the routes of all idle workers with one request, and wakes those that have due jobs. Thread-safe.
/// </summary>
internal sealed partial class RouteWatcher(OpenWatches watches, TimeSpan waitMax, TimeProvider time, ILogger? log)
{
    /// <summary>A node accepts no more routes in one watch.</summary>
    public const int RoutesMax = 256;

    private const int NamedRoutesMax = 5;

    /// <summary>If the cluster offers no watches, or they have failed for this time, each worker pulls by itself for
    /// this time.</summary>
    private static readonly TimeSpan FallbackFor = TimeSpan.FromSeconds(10);

    private readonly IdleWorkers _idle = new();
    private readonly RepeatedFailure _failure = new(time);
    private readonly RepeatedFailure _missing = new(time);
    private volatile Fallback? _fallback;
    private bool _hasLoggedFallback;

    /// <summary>The first watch returns at once, because a route may still be missing.</summary>
    private TimeSpan _wait = TimeSpan.Zero;

    /// <summary>Whether a wait ends at once, because the workers must pull by themselves for now.</summary>
    public bool IsOff => _fallback is { } fallback && time.GetElapsedTime(fallback.BegunAt) < FallbackFor;

    /// <summary>Waits until a route should be pulled.</summary>
    /// <returns>The number of workers that were woken together; 0 if the wait was stopped.</returns>
    public async Task<int> WaitAsync(IdleWorker worker, CancellationToken stop)
    {
        if (IsOff)
        {
            return 1;
        }

        if (_idle.Add(worker))
        {
            _ = Task.Run(RunAsync, CancellationToken.None);
        }

        using var onStop = stop.Register(() => _idle.Wake([worker], wokenCount: 0));
        return await worker.Woken.Task.WaitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    private static TimeMachineException ErrorOf(IReadOnlyList<string> missing)
    {
        var names = string.Join(", ", missing.Take(NamedRoutesMax).Select(static route => $"'{route}'"));
        var rest = missing.Count > NamedRoutesMax ? $" and {missing.Count - NamedRoutesMax} more" : "";
        var text = missing.Count == 1
            ? $"The route {names} does not exist."
            : $"The routes {names}{rest} do not exist.";
        return new TimeMachineException(new RequestError { Message = text, Code = RequestError.RouteNotFound });
    }

    private async Task RunAsync()
    {
        try
        {
            while (_idle.NextChangeAsync() is { } change)
            {
                await CoverAllAsync().ConfigureAwait(false);
                if (await watches.TakeEndedAsync(change).ConfigureAwait(false) is { } ended)
                {
                    var pause = await HandleAsync(ended).ConfigureAwait(false);
                    await Task.Delay(pause, time).ConfigureAwait(false);
                }
            }
        }
#pragma warning disable CA1031 // Each worker ends with this error, and logs it.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _idle.Fail(error);
        }
    }

    /// <summary>A new watch names all idle workers, so that a single one is left when the older ones have ended.
    /// </summary>
    private async Task CoverAllAsync()
    {
        if (_idle.Copy().TrueForAll(worker => watches.Cover(worker.Route)))
        {
            return;
        }

        await watches.MakeRoomAsync().ConfigureAwait(false);
        if (_idle.Copy() is [_, ..] workers)
        {
            watches.Send([.. workers.Select(static worker => worker.Route)], _wait);
        }
    }

    /// <returns>The pause before the next watch.</returns>
    private async Task<TimeSpan> HandleAsync(OpenWatch watch)
    {
        var workers = _idle.Copy().FindAll(worker => watch.Routes.Contains(worker.Route));
        try
        {
            var result = await watch.Result.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            _failure.End();
            Tell(workers, result);
            return PauseAfter(watch, result);
        }
        catch (TimeMachineException error) when (Outages.CauseOf(error.Error) is null)
        {
            if (!_hasLoggedFallback && log is not null)
            {
                LogFallback(log, error.Error.Status, error.Code);
                _hasLoggedFallback = true;
            }

            return FallBack();
        }
        catch (TimeMachineException) when (_failure.Current?.Duration >= FallbackFor)
        {
            // A proxy may fail only the watches. If pulls fail too, the workers go on reporting that.
            return FallBack();
        }
        catch (TimeMachineException error)
        {
            workers.ForEach(worker => worker.OnIdle(error));
            _failure.Note(error.Message);
            return _failure.PauseAfter(error.Error);
        }
    }

    private void Tell(List<IdleWorker> workers, WatchedRoutes result)
    {
        var ready = workers.FindAll(worker => result.Ready.Contains(worker.Route));
        _idle.Wake(ready, ready.Count);
        foreach (var worker in workers.Except(ready))
        {
            worker.OnIdle(result.Missing.Contains(worker.Route) ? ErrorOf(result.Missing) : null);
        }
    }

    /// <summary>A watch does not notice that a missing route is created. So the next ones are short at first.</summary>
    private TimeSpan PauseAfter(OpenWatch watch, WatchedRoutes result)
    {
        if (result.Missing.Count == 0)
        {
            _missing.End();
            _wait = waitMax;
            return TimeSpan.Zero;
        }

        _missing.Note(result.Missing[0]);
        _wait = _missing.Pause ?? Puller.Wait;
        return result.Missing.Count == watch.Routes.Count ? _wait : TimeSpan.Zero;
    }

    private TimeSpan FallBack()
    {
        _fallback = new Fallback(time.GetTimestamp());
        _idle.Wake(_idle.Copy(), wokenCount: 1);
        return TimeSpan.Zero;
    }

    [LoggerMessage(
        LogLevel.Information,
        "Each idle worker sends its own requests, because POST /watch was refused with the status {Status} {Code}. "
        + "Let it pass your proxy.")]
    private static partial void LogFallback(ILogger logger, int? status, string? code);

    private sealed record Fallback(long BegunAt);
}
