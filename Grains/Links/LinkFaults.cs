using System.Net.Sockets;
using System.Security.Authentication;

namespace TimeMachine.Grains.Links;

/// <summary>The errors that end a link but not the node.</summary>
internal static class LinkFaults
{
    /// <summary>Loads System.Net.Security now. Without a free descriptor, <see cref="IsExpected"/> could not load
    /// it, and an exception filter that fails catches nothing.</summary>
    public static void Prepare() => GC.KeepAlive(typeof(AuthenticationException));

    /// <summary>Whether an error can be caused by the network, by the peer, or by closing the link.</summary>
    public static bool IsExpected(Exception error) => error
        is IOException or SocketException or AuthenticationException or InvalidDataException or ObjectDisposedException;
}
