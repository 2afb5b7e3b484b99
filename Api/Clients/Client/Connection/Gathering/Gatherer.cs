namespace TimeMachine.Client;

/// <summary>Combines the first tries of concurrent calls for single jobs or schedules. A call is sent at once,
/// unless a request of its kind for its collection is under way to its node. It then joins the next request.
/// Thread-safe.</summary>
internal sealed class Gatherer(RestConnection connection, TimeProvider clock)
{
    /// <summary>Calls wait at most this long for the request before them.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(10);

    /// <summary>An address that has refused a gathering gets single calls for this time.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    /// <summary>The gatherings that this thread fills in <see cref="BeginTogether"/>.</summary>
    [ThreadStatic]
    private static (Gatherer Owner, Dictionary<Lane, Gathering?> Lanes) _together;

    private readonly Lock _gate = new();

    /// <summary>A node of version 0.5.0 refuses the gatherings of schedules, but takes those of jobs.</summary>
    private readonly Dictionary<(int Node, bool IsOfSchedules), long> _pausedAt = [];

    /// <summary>The lanes with a request under way, each with the calls that wait for it.</summary>
    private readonly Dictionary<Lane, Gathering?> _lanes = [];

    public Leaders Leaders { get; } = new(connection.Nodes.Count, clock);

    /// <inheritdoc cref="RestConnection.TryAsync"/>
    public async Task<(RestResponse? Response, RequestError? Error)> TryAsync(
        int node, RestRequest request, string? key, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var lane = new Lane(node, request.Target!.CollectionPath, request.Target.IsSchedule, request.IsChange);
        var call = new GatheredCall(request, key);
        var isFirst = false;
        if (call.Fits && TryJoin(lane, call, out isFirst))
        {
            using var registration = token.UnsafeRegister(
                static (waiting, cause) => ((GatheredCall)waiting!).TrySetCanceled(cause), call);
#pragma warning disable VSTHRD003 // The thread pool completes the task, so no context can block it.
            var result = await call.Task.ConfigureAwait(false);
#pragma warning restore VSTHRD003
            if (result is not (null, null))
            {
                return result;
            }
        }

        var alone = SendAsync(node, request, key, token);
        if (isFirst)
        {
            await ((Task)alone).WaitAsync(Patience, clock, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            SendNext(lane);
        }

        var (response, error) = await alone.ConfigureAwait(false);
        return (response, error is not null && call.HasTakenEffect ? error with { MayHaveTakenEffect = true } : error);
    }

    /// <summary>Sends the calls that a function begins on this thread in as few requests as possible.</summary>
    public T BeginTogether<T>(Func<T> begin)
    {
        var outer = _together;
        _together = (this, []);
        try
        {
            return begin();
        }
        finally
        {
            foreach (var (lane, gathering) in _together.Lanes)
            {
                Start(lane, gathering!, holdsLane: false);
            }

            _together = outer;
        }
    }

    private bool TryJoin(Lane lane, GatheredCall call, out bool isFirst)
    {
        lock (_gate)
        {
            var isPaused = _pausedAt.TryGetValue((lane.Node, lane.IsOfSchedules), out var since)
                && clock.GetElapsedTime(since) < Pause;
            var lanes = _together.Owner == this ? _together.Lanes : _lanes;
            isFirst = !isPaused && lanes == _lanes && _lanes.TryAdd(lane, null);
            if (isPaused || isFirst)
            {
                return false;
            }

            var waiting = lanes.GetValueOrDefault(lane);
            if (waiting?.TryAdd(call) == true)
            {
                return true;
            }

            // A full gathering would gain nothing by waiting.
            if (waiting is not null)
            {
                Start(lane, waiting, holdsLane: false);
            }

            return (lanes[lane] = new Gathering(connection.Nodes[lane.Node])).TryAdd(call);
        }
    }

    /// <summary>Sends the calls that wait in a lane, or frees the lane if there are none.</summary>
    private void SendNext(Lane lane)
    {
        lock (_gate)
        {
            if (_lanes.Remove(lane, out var waiting) && waiting is not null)
            {
                _lanes.Add(lane, null);
                Start(lane, waiting, holdsLane: true);
            }
        }
    }

    /// <summary>The request belongs to no single caller, so it must not inherit a caller's trace or context.</summary>
    private void Start(Lane lane, Gathering gathering, bool holdsLane) =>
        ThreadPool.UnsafeQueueUserWorkItem(state => _ = RunAsync(lane, gathering, holdsLane), null);

    private async Task RunAsync(Lane lane, Gathering gathering, bool holdsLane)
    {
        var sent = SendAsync(lane, gathering);
        if (holdsLane)
        {
            await sent.WaitAsync(Patience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The callers that just got their results run first, so that their next calls can join.
            await Task.Yield();
            SendNext(lane);
        }
    }

    private async Task SendAsync(Lane lane, Gathering gathering)
    {
        try
        {
            if (gathering.ToRequest(lane.Path) is { } request)
            {
                var (_, error) = await SendAsync(lane.Node, request, null, CancellationToken.None)
                    .ConfigureAwait(false);
                EndOpenCalls(lane, gathering, error);
            }
        }
        // Each caller gets the exception that it would have got alone, such as one of its own HTTP handler.
        catch (Exception error)
        {
            gathering.Throw(error);
        }
    }

    private void EndOpenCalls(Lane lane, Gathering gathering, RequestError? error)
    {
        if (!gathering.IsOpen)
        {
            return;
        }

        // A proxy may not let the operation pass.
        if (error is not { IsTransient: true })
        {
            lock (_gate)
            {
                _pausedAt[(lane.Node, lane.IsOfSchedules)] = clock.GetTimestamp();
            }
        }

        error ??= new() { Message = $"{connection.Nodes[lane.Node]} sent no result.", MayHaveTakenEffect = true };
        gathering.End(error.IsTransient || error.MayHaveTakenEffect ? error : null);
    }

    private Task<(RestResponse? Response, RequestError? Error)> SendAsync(
        int node, RestRequest request, string? key, CancellationToken token)
    {
        // Single requests for schedules do not report the leaders.
        if (request.Target is not { IsSchedule: true } && Leaders.TryBeginRefresh(node))
        {
            request = request with { OnLeads = Leaders.ReaderOf(node) };
        }

        return connection.TryAsync(connection.Nodes[node], request, key, token);
    }

    /// <summary>Reads have their own lanes, so that they wait for no commit.</summary>
    private readonly record struct Lane(int Node, string Path, bool IsOfSchedules, bool IsOfChanges);
}
