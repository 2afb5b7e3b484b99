using Microsoft.AspNetCore.Connections;
using TimeMachine.Api.Tls;

namespace TimeMachine.Api.Access;

/// <summary>Authenticates the Orleans clients that connect to a node, by an API key or a certificate.</summary>
/// <param name="findKeys">Resolves the keys. It is not called before a client connects.</param>
public sealed class ClientGate(Func<IClientKeys> findKeys)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly object KeyItem = new();

    /// <summary>Reads a client's greeting, after TLS if there is any, and responds if the client is accepted.</summary>
    /// <returns>Why the client is refused; null if it is accepted.</returns>
    /// <exception cref="IOException">The connection ended.</exception>
    public async Task<string?> FindProblemAsync(ConnectionContext link, CancellationToken cancellation)
    {
        var key = await ClientGreeting.ReadKeyAsync(link, cancellation);
        if (!MutualTls.HasCertificate(link) && !await findKeys().MayConnectAsync(key))
        {
            return key is null
                ? "the Orleans client has no API key. Its configuration must call UseApiKey"
                : "the API key of the Orleans client is not known here, or does not have all scopes";
        }

        if (key is not null)
        {
            link.Items[KeyItem] = key;
            await ClientGreeting.AcceptAsync(link, cancellation);
        }

        return null;
    }

    /// <summary>Closes the connection of an accepted client within seconds after its key is deleted or expires.
    /// </summary>
    public async Task WatchAsync(ConnectionContext link, TimeProvider time, CancellationToken ended)
    {
        ArgumentNullException.ThrowIfNull(link);
        if (MutualTls.HasCertificate(link) || !link.Items.TryGetValue(KeyItem, out var item) || item is not string key)
        {
            return;
        }

        while (!ended.IsCancellationRequested)
        {
            await Task.Delay(Pause, time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!ended.IsCancellationRequested && !await findKeys().MayConnectAsync(key))
            {
                link.Abort(new ConnectionAbortedException("The API key of the client was deleted or has expired."));
                return;
            }
        }
    }
}
