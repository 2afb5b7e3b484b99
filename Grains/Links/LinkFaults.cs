using System.Net.Sockets;
using System.Security.Authentication;

namespace TimeMachine.Grains.Links;

/// <summary>The errors that end a link but not the node.</summary>
internal static class LinkFaults
{
    /// <summary>Returns whether the network, the other side or closing the link can cause an error.</summary>
    public static bool IsExpected(Exception error) => error
        is IOException or SocketException or AuthenticationException or InvalidDataException or ObjectDisposedException;
}
