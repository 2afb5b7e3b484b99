using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace TimeMachine.Local;

/// <summary>Opens connections to the node of a directory. Requests carry the API key, so a connection must never lead
/// to another program. The node's socket is safe, because it is in a private folder. The port is used only if the node
/// has no socket, and is known to have the port.</summary>
/// <remarks>Each method may throw <see cref="IOException"/> and <see cref="SocketException"/>.</remarks>
internal sealed class NodeConnector(LocalDirectory directory)
{
    private const string SocketName = "socket";
    private const int PathBytesMax = 107;
    private const int ReadOnlyAndCloseOnExec = 0x80000;

    private string Folder => Path.Combine(directory.FullPath, NodeFolder.FirstNode);

    /// <summary>Connects to a node that this process has started, and that has opened its port.</summary>
    public async ValueTask<Stream> ConnectToOwnAsync(NodeProcess node, int port, CancellationToken token) =>
        await TrySocketAsync(token).ConfigureAwait(false)
        ?? (node.Ended.IsCompleted
            ? throw new IOException("The node has ended.")
            : await ConnectToPortAsync(port, token).ConfigureAwait(false));

    /// <summary>Connects to the node that another process has published at this moment.</summary>
    public async ValueTask<Stream> ConnectToSharedAsync(string key, CancellationToken token)
    {
        if (directory.ReadPublishedPort() is not { } port || !directory.HasHolder)
        {
            throw new IOException("No application runs the node.");
        }

        if (await TrySocketAsync(token).ConfigureAwait(false) is { } stream)
        {
            return stream;
        }

        return OperatingSystem.IsLinux() && !PortOwner.IsNode(port, key)
            ? throw new IOException(
                "The node runs in another container or as another user, and has no socket in the directory. "
                + "Some file systems allow none. Stop the instance that runs the node.")
            : await ConnectToPortAsync(port, token).ConfigureAwait(false);
    }

    private static ValueTask<Stream> ConnectToPortAsync(int port, CancellationToken token) => ConnectAsync(
        new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true },
        new IPEndPoint(IPAddress.Loopback, port),
        token);

    private static ValueTask<Stream> ConnectToSocketAsync(string path, CancellationToken token) => ConnectAsync(
        new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
        new UnixDomainSocketEndPoint(path),
        token);

    private static async ValueTask<Stream> ConnectAsync(Socket socket, EndPoint target, CancellationToken token)
    {
        try
        {
            await socket.ConnectAsync(target, token).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <returns>Null if there is no socket, or only the file that a killed node has left.</returns>
    private async ValueTask<Stream?> TrySocketAsync(CancellationToken token)
    {
        var path = Path.Combine(Folder, SocketName);
        if (!OperatingSystem.IsLinux() || !File.Exists(path))
        {
            return null;
        }

        try
        {
            if (Encoding.UTF8.GetByteCount(path) <= PathBytesMax)
            {
                return await ConnectToSocketAsync(path, token).ConfigureAwait(false);
            }

            // An open folder has a short path.
            var descriptor = Open(Encoding.UTF8.GetBytes(Folder + '\0'), ReadOnlyAndCloseOnExec);
            using var folder = new SafeFileHandle(descriptor, ownsHandle: descriptor >= 0);
            var shortPath = FormattableString.Invariant($"/proc/self/fd/{descriptor}/{SocketName}");
            return await ConnectToSocketAsync(shortPath, token).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    [DllImport("libc", EntryPoint = "open")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open(byte[] path, int flags);
}
