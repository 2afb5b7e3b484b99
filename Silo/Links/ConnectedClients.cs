using TimeMachine.Api.Access;
using TimeMachine.Grains.Front;

namespace TimeMachine.Silo.Links;

/// <summary>The Orleans clients that are connected to this node, and their keys.</summary>
/// <remarks>The grains of the contract run on the node of the connection. Only a stopping node passes a call on. The
/// other node may not know that client, and then asks it to repeat the call.</remarks>
internal sealed class ConnectedClients : IClientGuard
{
    // The ids are held as text, because the sender of a message chooses the hash code of an Orleans id.
    private readonly Dictionary<string, (ClientKey Key, int LinkCount)> _clients = [];
    private readonly Lock _gate = new();

    /// <summary>Adds a connection. Returns false if the client is already connected with other scopes.</summary>
    public bool TryAdd(GrainId client, ClientKey key)
    {
        lock (_gate)
        {
            var (known, linkCount) = _clients.GetValueOrDefault(client.ToString(), (key, 0));
            if (!known.AllowsTheSameAs(key))
            {
                return false;
            }

            _clients[client.ToString()] = (known, linkCount + 1);
            return true;
        }
    }

    /// <summary>Removes a connection that was added.</summary>
    public void Remove(GrainId client)
    {
        lock (_gate)
        {
            if (_clients.Remove(client.ToString(), out var known) && known.LinkCount > 1)
            {
                _clients[client.ToString()] = (known.Key, known.LinkCount - 1);
            }
        }
    }

    public string? FindKeyName(GrainId? client) => Find(client)?.Name;

    public Task InvokeAsync(IIncomingGrainCallContext context)
    {
        if (Find(context.SourceId) is { } key)
        {
            return key.InvokeAsync(context);
        }

        GrainRefusal.SetUnavailable(context);
        return Task.CompletedTask;
    }

    private ClientKey? Find(GrainId? client)
    {
        var id = client?.ToString() ?? "";
        lock (_gate)
        {
            return _clients.GetValueOrDefault(id).Key;
        }
    }
}
