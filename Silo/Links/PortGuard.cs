using System.Net;
using Microsoft.AspNetCore.Connections;
using TimeMachine.Api.Tls;

namespace TimeMachine.Silo.Links;

/// <summary>Serves only authenticated connections of the silo and gateway ports. <paramref name="self"/> is the address
/// by which other nodes know this one.</summary>
internal sealed class PortGuard(NodeHandshake nodes, IPEndPoint self, ClientGate clients, RefusedLinks refused)
{
    private const string NoNode =
        "it does not know the secret of the cluster. Nodes read it from the database in TimeMachine:Sql. "
        + "A node of format 1 cannot join: see docs/upgrade.md";

    private static readonly TimeSpan PatienceMax = TimeSpan.FromSeconds(10);

    public Task ToNodeAsync(ConnectionContext link, ConnectionDelegate next) =>
        ServeAsync(link, next, async cancellation =>
            link.RemoteEndPoint is IPEndPoint target && await nodes.TryCallAsync(link, target, cancellation)
                ? null
                : NoNode);

    public Task FromNodeAsync(ConnectionContext link, ConnectionDelegate next) =>
        ServeAsync(link, next, async cancellation =>
            await nodes.TryAnswerAsync(link, self, cancellation) ? null : NoNode);

    public Task FromClientAsync(ConnectionContext link, ConnectionDelegate next) => ServeAsync(
        link,
        accepted => clients.ServeAsync(accepted, next),
        cancellation => clients.FindProblemAsync(link, cancellation));

    private async Task ServeAsync(
        ConnectionContext link, ConnectionDelegate next, Func<CancellationToken, Task<string?>> findProblemAsync)
    {
        using (var limit = new CancellationTokenSource(PatienceMax))
        {
            try
            {
                if (await findProblemAsync(limit.Token) is { } problem)
                {
                    refused.TellStranger(link, problem);
                    link.Abort(new ConnectionAbortedException($"The connection was refused: {problem}."));
                    return;
                }
            }
            catch (Exception error) when (error is IOException or OperationCanceledException)
            {
                // The peer is a port probe, a node that is stopping, or a caller that refuses this node and logs why.
                link.Abort(new ConnectionAbortedException("The connection ended before it was authenticated.", error));
                return;
            }
        }

        await next(link);
    }
}
