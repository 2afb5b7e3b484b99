namespace TimeMachine.Client;

/// <summary>The open requests of one <see cref="RouteWatcher"/>. A watch that a newer one covers runs to its end,
/// because cancelling a request closes its connection. Not thread-safe.</summary>
internal sealed class OpenWatches(WorkerCalls calls, string worker, TimeProvider clock)
{
    /// <summary>At this number of open watches, the oldest is cancelled.</summary>
    private const int CountMax = 4;

    /// <summary>Workers often become idle together, as at the start. They then share the last free watch.</summary>
    private static readonly TimeSpan GatherFor = TimeSpan.FromMilliseconds(20);

    private readonly List<OpenWatch> _open = [];

    public bool Cover(string route) => _open.Exists(watch => watch.Routes.Contains(route));

    /// <summary>Waits until another watch may be sent.</summary>
    public async Task MakeRoomAsync()
    {
        if (_open.Count >= CountMax - 1)
        {
            await Task.Delay(GatherFor, clock).ConfigureAwait(false);
        }

        if (_open.Count == CountMax)
        {
            var oldest = _open[0];
            await oldest.Cancellation.CancelAsync().ConfigureAwait(false);

            // The next watch has the same routes, and reports a failure that lasts.
            Task ended = oldest.Result.WaitAsync(CancellationToken.None);
            await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Remove(oldest);
        }
    }

    public void Send(HashSet<string> routes, TimeSpan wait)
    {
        var cancellation = new CancellationTokenSource();
        var result = calls.WatchAsync(new WatchBody([.. routes], wait, worker), cancellation.Token);
        _open.Add(new OpenWatch(routes, result, cancellation));
    }

    /// <summary>Waits until a watch ends, or until there is other news.</summary>
    /// <returns>The watch that has ended; null if none has.</returns>
    public async Task<OpenWatch?> TakeEndedAsync(Task news)
    {
        await Task.WhenAny([news, .. _open.Select(static watch => watch.Result)]).ConfigureAwait(false);
        var ended = _open.Find(static watch => watch.Result.IsCompleted);
        if (ended is not null)
        {
            Remove(ended);
        }

        return ended;
    }

    private void Remove(OpenWatch watch)
    {
        _open.Remove(watch);
        watch.Cancellation.Dispose();
    }
}

internal sealed record OpenWatch(
    HashSet<string> Routes, Task<WatchedRoutes> Result, CancellationTokenSource Cancellation);
