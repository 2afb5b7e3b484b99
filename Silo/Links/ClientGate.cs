using Microsoft.AspNetCore.Connections;
using Orleans.Serialization.Session;
using TimeMachine.Api;
using TimeMachine.Api.Access;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Silo.Links;

/// <summary>Authenticates the Orleans clients that connect to a node, by an API key or a certificate.</summary>
/// <remarks><paramref name="findKeys"/> is not called before a client connects.</remarks>
internal sealed class ClientGate(Func<IClientKeys> findKeys, ConnectedClients clients, SerializerSessionPool sessions)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>Reads a client's greeting, after TLS if there is any, and responds to it.</summary>
    /// <returns>Why the client is refused; null if it is accepted. Then <see cref="ServeAsync"/> must follow.</returns>
    /// <exception cref="IOException">The connection ended.</exception>
    public async Task<string?> FindProblemAsync(ConnectionContext link, CancellationToken cancellation)
    {
        var secret = await ClientGreeting.ReadKeyAsync(link, cancellation);
        var hasCertificate = MutualTls.HasCertificate(link);
        var key = hasCertificate ? ClientKey.Certificate : await findKeys().FindClientAsync(secret);
        if (!key.IsAccepted)
        {
            // The client may be gone before it reads the refusal. The reason is logged in any case.
            await (key.IsInvalid ? ClientGreeting.RefuseAsync(link, cancellation) : Task.CompletedTask)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return key.Problem;
        }

        await (secret is null ? Task.CompletedTask : ClientGreeting.AcceptAsync(link, cancellation));
        var preamble = await ClientPreamble.PeekAsync(link.Transport.Input, sessions, cancellation);
        link.Items[typeof(Accepted)] = new Accepted(preamble, key, hasCertificate ? null : secret);
        return clients.TryAdd(preamble.Client, key) ? null : "another Orleans client is connected with the same id";
    }

    /// <summary>Lets Orleans serve an accepted client until the connection ends.</summary>
    public async Task ServeAsync(ConnectionContext link, ConnectionDelegate next)
    {
        var (preamble, key, secret) = (Accepted)link.Items[typeof(Accepted)]!;
        var transport = link.Transport;
        using var ended = new CancellationTokenSource();
        List<Task> guards = secret is null ? [] : [WatchAsync(link, secret, ended.Token)];
        try
        {
            if (!key.IsUnlimited)
            {
                var limited = new OwnCallsOnly(transport, preamble, sessions);
                link.Transport = limited;
                guards.Add(limited.PassAsync(ended.Token));
            }

            await next(link);
        }
        finally
        {
            clients.Remove(preamble.Client);
            link.Transport = transport;
            await ended.CancelAsync();
            await Task.WhenAll(guards);
        }
    }

    /// <summary>Closes a connection within seconds after its key is deleted or expires.</summary>
    private async Task WatchAsync(ConnectionContext link, string secret, CancellationToken ended)
    {
        while (!ended.IsCancellationRequested)
        {
            await Task.Delay(Pause, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!ended.IsCancellationRequested && !(await findKeys().FindClientAsync(secret)).IsAccepted)
            {
                link.Abort(new ConnectionAbortedException("The API key of the client was deleted or has expired."));
                return;
            }
        }
    }

    private sealed record Accepted(ClientPreamble Preamble, ClientKey Key, string? Secret);
}
