using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>Lets a local node on Linux serve its REST interface on a Unix socket beside its data directory. Another
/// container on the same volume has its own loopback, and cannot reach the port.</summary>
/// <remarks>Format: docs/formats/local-directory.md.</remarks>
internal static partial class LocalSocket
{
    private const string Name = "socket";
    private const int PathBytesMax = 107;
    private static readonly IPEndPoint Client = new(IPAddress.Loopback, 0);

    /// <summary>Must be called after the ports are configured.</summary>
    public static void AddTo(IServiceCollection services, SiloSettings settings)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        var folder = Path.GetDirectoryName(Path.GetFullPath(settings.Node.DataDirectory))!;
        Socket? socket = null;
        services.AddOptions<KestrelServerOptions>().Configure<ILogger<ParentProcess>>((kestrel, log) =>
        {
            socket ??= TryBind(folder, log);
            if (socket is not null)
            {
                kestrel.Listen(new UnixDomainSocketEndPoint(Name), NameClients);
            }
        });
        services.PostConfigure<SocketTransportOptions>(sockets =>
        {
            var bindPort = sockets.CreateBoundListenSocket;
            sockets.CreateBoundListenSocket = endpoint => endpoint is IPEndPoint ? bindPort(endpoint) : socket!;
        });
    }

    /// <summary>The audit log needs an address for each client.</summary>
    private static void NameClients(ListenOptions listener) => listener.Use(next => link =>
    {
        link.RemoteEndPoint = Client;
        return next(link);
    });

    /// <returns>Null if the file system or a sandbox allows no socket.</returns>
    private static Socket? TryBind(string folder, ILogger log)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            Bind(socket, folder);
            return socket;
        }
        catch (Exception error) when (error is SocketException or IOException or UnauthorizedAccessException)
        {
            socket?.Dispose();
            LogNoSocket(log, folder, error.Message);
            return null;
        }
    }

    private static void Bind(Socket socket, string folder)
    {
        // A killed node leaves its file. No other node runs, because the parent has the directory's lock.
        var path = Path.Combine(Directory.CreateDirectory(folder).FullName, Name);
        File.Delete(path);
        if (Encoding.UTF8.GetByteCount(path) <= PathBytesMax)
        {
            socket.Bind(new UnixDomainSocketEndPoint(path));
            return;
        }

        // The length limit applies only to the path as given, so a relative path avoids it. No other code opens files
        // yet.
        var current = Environment.CurrentDirectory;
        Environment.CurrentDirectory = folder;
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(Name));
        }
        finally
        {
            Environment.CurrentDirectory = current;
        }
    }

    [LoggerMessage(
        LogLevel.Warning, "No socket can be created in {Folder}, so other containers cannot share the node: {Reason}")]
    private static partial void LogNoSocket(ILogger log, string folder, string reason);
}
