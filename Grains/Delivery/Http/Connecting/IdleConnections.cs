using System.Net;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>The pool of idle connections. The most recently used one is reused first, so that the surplus after a peak
/// ages and is closed.</summary>
internal sealed class IdleConnections : IDisposable
{
    /// <summary>At this limit, a returned connection is closed.</summary>
    private const int CountMax = 8_192;

    /// <summary>The sweep closes connections that are idle for longer. Many servers close them after 60 s or more,
    /// others after 5 s or less.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(30);

    /// <summary>An unused connection may always be taken up to this idle time, even for an at-most-once job. Servers
    /// wait longer than this for the first request.</summary>
    private static readonly TimeSpan UnusedMax = TimeSpan.FromSeconds(4);

    private readonly Lock _gate = new();
    private readonly Dictionary<ConnectionKey, List<Connection>> _connections = [];
    private int _count;
    private bool _isDisposed;

    public bool IsEmpty => Volatile.Read(ref _count) == 0;

    /// <summary>Takes an open connection to one of the recipient's current addresses; null if there is none.
    /// <paramref name="idleMax"/> limits the idle time of a used connection.</summary>
    public Connection? TryTake(ConnectionKey key, IPAddress[] addresses, TimeSpan idleMax)
    {
        while (TakeLast(key, idleMax) is { } connection)
        {
            if (addresses.Contains(connection.Address) && connection.IsOpen())
            {
                return connection;
            }

            connection.Dispose();
        }

        return null;
    }

    public void Add(ConnectionKey key, Connection connection)
    {
        lock (_gate)
        {
            if (_count < CountMax && !_isDisposed)
            {
                if (!_connections.TryGetValue(key, out var connections))
                {
                    _connections.Add(key, connections = []);
                }

                connections.Add(connection);
                _count++;
                return;
            }
        }

        connection.Dispose();
    }

    /// <summary>Closes the oldest idle connection of some recipient. Returns false if there is none.</summary>
    public bool TryCloseOne()
    {
        Connection oldest;
        lock (_gate)
        {
            if (_connections.Count == 0)
            {
                return false;
            }

            var (key, connections) = _connections.First();
            oldest = TakeAt(key, connections, 0);
        }

        oldest.Dispose();
        return true;
    }

    public void Sweep()
    {
        var closed = new List<Connection>();
        lock (_gate)
        {
            foreach (var (key, connections) in _connections)
            {
                var over = connections.FindAll(IsOver);
                closed.AddRange(over);
                _count -= connections.RemoveAll(over.Contains);
                if (connections.Count == 0)
                {
                    _connections.Remove(key);
                }
            }
        }

        closed.ForEach(static connection => connection.Dispose());
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            foreach (var connection in _connections.Values.SelectMany(static connections => connections))
            {
                connection.Dispose();
            }

            _connections.Clear();
        }
    }

    /// <summary>Takes the most recently returned connection; null if that one is too old.</summary>
    private Connection? TakeLast(ConnectionKey key, TimeSpan idleMax)
    {
        lock (_gate)
        {
            if (!_connections.TryGetValue(key, out var connections) || !IsYoung(connections[^1], idleMax))
            {
                return null;
            }

            return TakeAt(key, connections, connections.Count - 1);
        }
    }

    private Connection TakeAt(ConnectionKey key, List<Connection> connections, int index)
    {
        var taken = connections[index];
        connections.RemoveAt(index);
        _count--;
        if (connections.Count == 0)
        {
            _connections.Remove(key);
        }

        return taken;
    }

    private static bool IsYoung(Connection connection, TimeSpan idleMax) =>
        connection.IdleTime <= idleMax || (!connection.IsUsed && connection.IdleTime <= UnusedMax);

    private static bool IsOver(Connection connection) => connection.IdleTime > IdleMax || !connection.IsOpen();
}
