using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace TimeMachine.Silo.Hosting;

/// <summary>Gives the node's host the listening socket of the <see cref="StartingServer"/> at the last moment, after
/// the silo has joined and the endpoints are built. The socket stays open, so no connection is refused or reset.
/// </summary>
internal sealed class PortHandover
{
    public StartingServer? From { get; set; }

    public static void AddTo(IServiceCollection services) => services
        .AddSingleton<PortHandover>()
        .AddOptions<SocketTransportOptions>()
        .Configure<PortHandover>(static (sockets, handover) => sockets.CreateBoundListenSocket = handover.SocketFor);

    // Kestrel calls Listen on the socket again. Linux, macOS and Windows allow that, and keep the waiting connections.
    private Socket SocketFor(EndPoint endpoint) =>
        From?.TakeSocket() ?? SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
}
