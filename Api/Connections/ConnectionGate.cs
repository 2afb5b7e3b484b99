using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Connections;

namespace TimeMachine.Api.Connections;

/// <summary>Limits the inbound connections of a port. At a limit, a new connection replaces the one that has been idle
/// longest, or is closed if none is idle. So idle connections cannot lock others out. The same holds for a connection
/// that needs more memory.</summary>
public sealed class ConnectionGate
{
    /// <summary>The name of the port for Orleans clients, and the key of its gate among the services.</summary>
    public const string Gateway = "gateway";

    /// <summary>A response may still be in transit for this long after its request ended.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);

    private readonly ConnectionLimits _limits;
    private readonly TimeProvider _clock;
    private readonly Lock _lock = new();
    private readonly ConnectionShare _all;
    private readonly ConnectionShare _unlimited = new(int.MaxValue, long.MaxValue);
    private readonly Dictionary<IPAddress, ConnectionShare> _addresses = [];
    private readonly Counter<long> _refused;
    private readonly Counter<long> _closed;
    private readonly KeyValuePair<string, object?> _port;

    /// <summary>Creates a gate. <paramref name="port"/> is the label of the port in metrics.</summary>
    public ConnectionGate(string port, ConnectionLimits limits, TimeProvider clock, IMeterFactory meters)
    {
        ArgumentNullException.ThrowIfNull(limits);
        ArgumentNullException.ThrowIfNull(meters);
        (_limits, _clock, _all) = (limits, clock, new ConnectionShare(limits.Max, limits.BytesMax));
        _port = new KeyValuePair<string, object?>("port", port);
        var meter = meters.Create(ApiMeter.Name);
        _refused = meter.CreateCounter<long>(
            "connections_refused_total",
            description: "Connections closed at once: their port or address had too many.");
        _closed = meter.CreateCounter<long>(
            "connections_closed_idle_total", description: "Idle connections closed for others, at the limit.");

        // Alerts need an initial value.
        _refused.Add(0, _port);
        _closed.Add(0, _port);
        meter.CreateObservableGauge(
            "connections", () => new Measurement<int>(Count, _port), description: "Inbound connections.");
    }

    /// <summary>The number of open connections.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _all.Count;
            }
        }
    }

    /// <summary>The memory that the connections take from their budget.</summary>
    internal long Bytes
    {
        get
        {
            lock (_lock)
            {
                return Math.Min(_all.Bytes, _limits.BudgetBytes);
            }
        }
    }

    /// <summary>Admits a connection, or closes it and returns null.</summary>
    internal InboundConnection? TryEnter(ConnectionContext link)
    {
        InboundConnection? entered = null;
        InboundConnection? idle;
        lock (_lock)
        {
            var address = ShareOf(link.RemoteEndPoint);
            idle = FindFull(address, count: 1, _limits.EachBytes) is { } full ? TakeIdle(full) : null;
            if (FindFull(address, count: 1, _limits.EachBytes) is null)
            {
                entered = Add(link, address);
            }
        }

        if (idle is not null)
        {
            _closed.Add(1, _port);
            idle.GiveWay();
        }

        if (entered is null)
        {
            _refused.Add(1, _port);
            link.Abort(new ConnectionAbortedException("Too many connections."));
        }

        return entered;
    }

    /// <summary>Sets the memory that a connection takes beyond the usual. At the limit, it replaces idle connections,
    /// or is closed.</summary>
    internal void Resize(InboundConnection connection, int extraBytes)
    {
        while (ResizeOrTake(connection, extraBytes) is { } taken)
        {
            (taken == connection ? _refused : _closed).Add(1, _port);
            taken.GiveWay();
        }
    }

    internal void OnBusy(InboundConnection connection)
    {
        lock (_lock)
        {
            RemoveIdle(connection);
        }
    }

    internal void OnIdle(InboundConnection connection)
    {
        lock (_lock)
        {
            if (!connection.HasLeft)
            {
                connection.ServedAt = _clock.GetTimestamp();
                AddIdle(connection);
            }
        }
    }

    internal void Leave(InboundConnection connection)
    {
        lock (_lock)
        {
            Remove(connection);
        }
    }

    /// <returns>A connection that must close first; null if nothing is left to do.</returns>
    private InboundConnection? ResizeOrTake(InboundConnection connection, int extraBytes)
    {
        lock (_lock)
        {
            if (connection.HasLeft)
            {
                return null;
            }

            var addedBytes = extraBytes - connection.ExtraBytes;
            if (FindFull(connection.Address, count: 0, addedBytes) is not { } full)
            {
                AddBytes(connection, addedBytes);
                connection.ExtraBytes = extraBytes;
                return null;
            }

            // The connection counts as idle until its head is complete, but the others go first.
            if (connection.PlaceInAll.List is not null)
            {
                RemoveIdle(connection);
                AddIdle(connection);
            }

            if (TakeIdle(full) is { } idle)
            {
                return idle;
            }

            Remove(connection);
            return connection;
        }
    }

    /// <summary>Returns the share that has no room for further connections or bytes; null if both have.</summary>
    private ConnectionShare? FindFull(ConnectionShare address, int count, int bytes) =>
        !address.HasRoom(count, bytes) ? address : !_all.HasRoom(count, bytes) ? _all : null;

    private static void AddBytes(InboundConnection connection, int bytes)
    {
        connection.All.Bytes += bytes;
        connection.Address.Bytes += bytes;
    }

    private void Remove(InboundConnection connection)
    {
        if (connection.HasLeft)
        {
            return;
        }

        connection.HasLeft = true;
        RemoveIdle(connection);
        AddBytes(connection, -_limits.EachBytes - connection.ExtraBytes);
        connection.All.Count--;
        if (--connection.Address.Count == 0 && connection.Address.Address is { } address)
        {
            _addresses.Remove(address);
        }
    }

    private InboundConnection Add(ConnectionContext link, ConnectionShare address)
    {
        if (address is { Count: 0, Address: { } key })
        {
            _addresses.Add(key, address);
        }

        address.Count++;
        _all.Count++;
        var added = new InboundConnection(this, link, _all, address);
        AddBytes(added, _limits.EachBytes);
        AddIdle(added);
        return added;
    }

    private static void AddIdle(InboundConnection connection)
    {
        connection.All.Idle.AddLast(connection.PlaceInAll);
        connection.Address.Idle.AddLast(connection.PlaceInAddress);
    }

    private static void RemoveIdle(InboundConnection connection)
    {
        if (connection.PlaceInAll.List is not null)
        {
            connection.All.Idle.Remove(connection.PlaceInAll);
            connection.Address.Idle.Remove(connection.PlaceInAddress);
        }
    }

    /// <summary>Stops counting the connection that has been idle longest. It is unused, so it closes at once.</summary>
    private InboundConnection? TakeIdle(ConnectionShare share)
    {
        var idle = share.Idle.First?.Value;
        if (idle is null || (idle.ServedAt is { } served && _clock.GetElapsedTime(served) < AnswerTime))
        {
            return null;
        }

        Remove(idle);
        return idle;
    }

    private ConnectionShare ShareOf(EndPoint? remote) =>
        KeyOf(remote) is not { } key ? _unlimited
        : _addresses.TryGetValue(key, out var share) ? share
        : new ConnectionShare(_limits.PerAddressMax, _limits.PerAddressBytesMax, key);

    /// <summary>Returns the key by which an address is counted; null if it has no individual limit.</summary>
    private IPAddress? KeyOf(EndPoint? remote)
    {
        if (remote is not IPEndPoint { Address: var address })
        {
            return null;
        }

        if (address.IsIPv4MappedToIPv6)
        {
            address = address.MapToIPv4();
        }

        if (IPAddress.IsLoopback(address) || _limits.Proxies.Any(network => network.Contains(address)))
        {
            return null;
        }

        return ClientNetwork.Of(address);
    }
}
