using System.Net.Sockets;

namespace TimeMachine.Api.Connections;

/// <summary>Decides who may take the last file descriptors. If none is free, .NET aborts when it starts a thread or
/// loads code. Webhooks stop first, because they can wait, and the node must still respond and write
/// checkpoints.</summary>
public static class FreeDescriptors
{
    private const int LeftByFiles = 16;
    private const int LeftByInbound = 32;
    private const int LeftByWebhooks = 48;

    /// <summary>Returns whether the node may open another file of its log or its job stores.</summary>
    public static bool AllowFile() => Exceed(LeftByFiles);

    /// <summary>Returns whether the node may connect to a recipient.</summary>
    public static bool AllowWebhook() => Exceed(LeftByWebhooks);

    internal static bool AllowInbound() => Exceed(LeftByInbound);

    /// <summary>A new descriptor gets the lowest free number, so the highest numbers are the reserve.</summary>
    private static bool Exceed(int reservedCount)
    {
        if (ProcessDescriptors.Limit is not { } limit)
        {
            return true;
        }

        try
        {
            using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            return probe.SafeHandle.DangerousGetHandle() < limit - reservedCount;
        }
        catch (SocketException error)
        {
            // A sandbox may forbid such a socket. That must not stop the node.
            return error.SocketErrorCode != SocketError.TooManyOpenSockets;
        }
    }
}
