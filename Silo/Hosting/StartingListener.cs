using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.Silo.Hosting;

/// <summary>The listener of the <see cref="StartingServer"/>. Unlike Kestrel's own, it can stop accepting without
/// closing its socket.</summary>
internal sealed class StartingListener : IConnectionListener
{
    private readonly Socket _socket;
    private readonly SocketConnectionContextFactory _connections;
    private readonly CancellationTokenSource _taken = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isTaken;

    /// <summary>The open connections, and one more until the last accept has ended.</summary>
    private int _useCount = 1;

    /// <exception cref="AddressInUseException">Another socket has the port.</exception>
    public StartingListener(EndPoint endpoint, SocketTransportOptions options)
    {
        try
        {
            _socket = options.CreateBoundListenSocket(endpoint);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            // Kestrel adds the address to an error of this type.
            throw new AddressInUseException(error.Message, error);
        }

        _socket.Listen(options.Backlog);
        EndPoint = _socket.LocalEndPoint!;
        var buffers = new SocketConnectionFactoryOptions
        {
            MaxReadBufferSize = options.MaxReadBufferSize,
            MaxWriteBufferSize = options.MaxWriteBufferSize,
        };
        _connections = new SocketConnectionContextFactory(buffers, NullLogger.Instance);
    }

    public EndPoint EndPoint { get; }

    /// <summary>Stops accepting. New connections wait in the socket's backlog for its next owner.</summary>
    /// <returns>The listening socket, which the caller now owns; null if it was taken before.</returns>
    public Socket? TakeSocket()
    {
        if (Interlocked.Exchange(ref _isTaken, true))
        {
            return null;
        }

        _taken.Cancel();
        return _socket;
    }

    /// <summary>Waits until the socket is taken, and all connections that were accepted here are closed.</summary>
    public Task WaitUntilDrainedAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellation) =>
        _drained.Task.WaitAsync(timeout, time, cancellation);

    /// <remarks>Kestrel passes no token. It stops accepting at the first null.</remarks>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (!_taken.IsCancellationRequested)
        {
            if (await TryAcceptAsync() is { } connection)
            {
                Interlocked.Increment(ref _useCount);
                connection.ConnectionClosed.Register(EndUse);
                return connection;
            }
        }

        EndUse();
        return null;
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        TakeSocket()?.Dispose();
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await UnbindAsync();
        _connections.Dispose();
        _taken.Dispose();
    }

    private async ValueTask<ConnectionContext?> TryAcceptAsync()
    {
        try
        {
            var accepted = await _socket.AcceptAsync(_taken.Token);
            accepted.NoDelay = true;
            return _connections.Create(accepted);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // The socket was taken, or a client has reset its connection in the backlog.
            return null;
        }
    }

    private void EndUse()
    {
        if (Interlocked.Decrement(ref _useCount) == 0)
        {
            _drained.SetResult();
        }
    }
}
