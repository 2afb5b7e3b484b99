using System.Buffers.Binary;
using System.Net.Sockets;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>The kernel's state of a TCP connection, on Linux only: whether neither side has closed it, and how many
/// bytes the remote kernel has acknowledged.</summary>
/// <remarks>In <c>struct tcp_info</c> (linux/tcp.h), the state is at offset 0, tcpi_bytes_acked at 120.</remarks>
internal readonly record struct TcpState(bool IsEstablished, ulong AckedBytes)
{
    private const int TcpLevel = 6;
    private const int TcpInfo = 11;
    private const int InfoBytes = 128;
    private const int AckedBytesAt = 120;
    private const byte Established = 1;

    /// <summary>Whether the remote kernel has provably acknowledged no byte since an earlier state.</summary>
    /// <remarks>Linux counts the SYN, so its counter is at least 1. gVisor always reports 0.</remarks>
    public bool ProvesNoAckSince(TcpState earlier) => AckedBytes > 0 && AckedBytes == earlier.AckedBytes;

    /// <returns>False if the system does not provide the state, or the socket is closed.</returns>
    public static bool TryRead(Socket socket, out TcpState state)
    {
        state = default;
        if (!OperatingSystem.IsLinux())
        {
            return false;
        }

        try
        {
            Span<byte> info = stackalloc byte[InfoBytes];
            if (socket.GetRawSocketOption(TcpLevel, TcpInfo, info) < InfoBytes)
            {
                return false;
            }

            state = new(info[0] == Established, BinaryPrimitives.ReadUInt64LittleEndian(info[AckedBytesAt..]));
            return true;
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The deadline has closed the socket in the meantime.
            return false;
        }
    }
}
