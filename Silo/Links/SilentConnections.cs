using System.Net.Sockets;
using System.Reflection;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;

namespace TimeMachine.Silo.Links;

/// <summary>Lets Linux close a connection between silos whose bytes are not acknowledged, so that Orleans opens a new
/// one. TCP doubles its pause up to two minutes, so the old connection would stay silent long after a repair.</summary>
internal static class SilentConnections
{
    private const int SilenceMsMax = 5_000;
    private const int TcpLevel = 6;
    private const int TcpUserTimeout = 18;

    /// <summary>Orleans has no option for this timeout, and no public way to its sockets. A test fails if a new version
    /// lacks this field.</summary>
    public static FieldInfo? SocketField { get; } = Type
        .GetType("Orleans.Networking.Shared.SocketConnection, Orleans.Core")
        ?.GetField("_socket", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Covers both directions, because Orleans also sends on the connections that it has accepted.</summary>
    public static void AddTo(IServiceCollection services) => services.Configure<SiloConnectionOptions>(ports =>
    {
        ports.ConfigureSiloInboundConnection(pipe => pipe.Use(LimitSilence));
        ports.ConfigureSiloOutboundConnection(pipe => pipe.Use(LimitSilence));
    });

    private static ConnectionDelegate LimitSilence(ConnectionDelegate next) => link =>
    {
        if (OperatingSystem.IsLinux() && link.GetType() == SocketField?.DeclaringType)
        {
            _ = TrySetTimeout((Socket)SocketField.GetValue(link)!);
        }

        return next(link);
    };

    private static bool TrySetTimeout(Socket socket)
    {
        try
        {
            socket.SetRawSocketOption(TcpLevel, TcpUserTimeout, BitConverter.GetBytes(SilenceMsMax));
            return true;
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The peer has already closed the connection, or the kernel lacks the option.
            return false;
        }
    }
}
