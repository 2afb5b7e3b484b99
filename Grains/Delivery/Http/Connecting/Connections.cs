using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Opens connections to recipients, and keeps them for later requests.</summary>
internal sealed class Connections : IDisposable
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(5);

    /// <summary>Without idle connections, a sweep only forgets old names.</summary>
    private static readonly TimeSpan EmptySweepInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RefusalWaitMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RefusalWaitMax = TimeSpan.FromMilliseconds(400);
    private readonly TargetAddresses _addresses;
    private readonly AddressRace _race;
    private readonly IdleConnections _idle = new();
    private readonly DescriptorQueue _descriptors;
    private readonly TimeProvider _time;
    private readonly ITimer _sweep;
    private readonly Lock _pacing = new();
    private TimeSpan _interval = EmptySweepInterval;

    public Connections(WebhookTargets targets, Func<bool> hasDescriptor, TimeProvider time)
    {
        _addresses = new TargetAddresses(targets);
        _race = new AddressRace(hasDescriptor, time);
        _descriptors = new DescriptorQueue(hasDescriptor, _idle, time);
        _time = time;
        _sweep = time.CreateTimer(
            _ =>
            {
                _idle.Sweep();
                targets.Names.Sweep();
                PaceSweeps();
            },
            null, _interval, _interval);
    }

    /// <summary>Returns an idle connection, or opens a new one. <paramref name="idleMax"/> limits the idle time of a
    /// used connection; <paramref name="limit"/> covers name lookup, connect and TLS handshake together.</summary>
    public async ValueTask<ConnectResult> TakeAsync(RouteTarget target, TimeSpan idleMax, TimeSpan limit)
    {
        if (target.Problem != AttemptError.None)
        {
            return new(null, target.Problem, IsFinal: target.Problem == AttemptError.TargetForbidden);
        }

        var begun = _time.GetTimestamp();
        var found = await _addresses.FindAsync(target, limit).ConfigureAwait(false);
        if (found.Error != AttemptError.None)
        {
            return new(null, found.Error);
        }

        if (_idle.TryTake(target.Key, found.Addresses, idleMax) is { } idle)
        {
            return new(idle);
        }

        if (!Thread.CurrentThread.IsThreadPoolThread)
        {
            // The node's thread must not run a handshake.
            await Task.Yield();
        }

        var left = limit - _time.GetElapsedTime(begun);
        if (!await _descriptors.TryWaitAsync().ConfigureAwait(false))
        {
            return new(null) { LacksDescriptor = true };
        }

        using var timeout = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, _time);
        return await OpenAsync(target, found, timeout.Token).ConfigureAwait(false);
    }

    public bool IsStillAllowed(RouteTarget target, Connection connection) =>
        _addresses.IsStillAllowed(target, connection.Address);

    /// <summary>Returns a connection to the pool; it must be able to carry another request.</summary>
    public void Return(RouteTarget target, Connection connection)
    {
        _idle.Add(target.Key, connection);
        PaceSweeps();
    }

    public void Dispose()
    {
        _sweep.Dispose();
        _idle.Dispose();
    }

    private void PaceSweeps()
    {
        lock (_pacing)
        {
            var interval = _idle.IsEmpty ? EmptySweepInterval : SweepInterval;
            if (interval != _interval)
            {
                _interval = interval;
                _sweep.Change(interval, interval);
            }
        }
    }

    private async Task<ConnectResult> OpenAsync(RouteTarget target, AddressResult found, CancellationToken token)
    {
        var port = target.Proxy?.Port ?? target.Key.Port;
        var (socket, address, error) = await _race.ConnectAsync(found.Addresses, port, token).ConfigureAwait(false);
        if (socket is null)
        {
            return new(null, target.Proxy is null ? error : AttemptError.ProxyConnect);
        }

        var stream = new RecipientStream(socket);
        if (!target.Key.IsTls)
        {
            return new(new Connection(socket, stream, address, _time));
        }

        error = target.Proxy is null
            ? AttemptError.None
            : await ProxyTunnel.OpenAsync(stream, target, token).ConfigureAwait(false);
        if (error != AttemptError.None)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            return new(null, error);
        }

        var (handshake, begun) = (new TlsHandshake(target), _time.GetTimestamp());
        var (encrypted, refusal) = await handshake.RunAsync(stream, token).ConfigureAwait(false);
        if (encrypted is null)
        {
            return new(null, refusal);
        }

        var connection = new Connection(socket, encrypted, address, _time) { MayBeRefused = handshake.MayBeRefused };
        return connection.MayBeRefused && !target.HasResponded
            ? await AwaitRefusalAsync(connection, _time.GetElapsedTime(begun)).ConfigureAwait(false)
            : new(connection);
    }

    /// <summary>Gives the recipient time to refuse the client's certificate before a request is written. Some servers
    /// only close the connection, and after a write that would not prove that they have read nothing.</summary>
    private static async Task<ConnectResult> AwaitRefusalAsync(Connection connection, TimeSpan handshakeTime)
    {
        var wait = TimeSpan.FromTicks(Math.Clamp(2 * handshakeTime.Ticks, RefusalWaitMin.Ticks, RefusalWaitMax.Ticks));
        if (await connection.StaysOpenAsync(wait).ConfigureAwait(false))
        {
            return new(connection);
        }

        connection.Dispose();
        return new(null, AttemptError.TlsHandshake);
    }
}
