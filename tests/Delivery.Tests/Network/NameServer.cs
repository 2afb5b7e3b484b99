using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace TimeMachine.Delivery.Tests.Network;

/// <summary>The name server of the laboratory. A test can change its answers at any time.</summary>
internal sealed class NameServer : IDisposable
{
    private const int Port = 53;
    private const int HeaderBytes = 12;
    private const ushort TypeA = 1;
    private const ushort TypeAaaa = 28;
    private const int NoSuchName = 3;
    private readonly ConcurrentDictionary<string, IPAddress[]> _names = new(StringComparer.OrdinalIgnoreCase);
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private volatile bool _isSilent;

    public NameServer()
    {
        _socket.Bind(new IPEndPoint(LabAddresses.NameServer, Port));
        new Thread(Run) { IsBackground = true }.Start();
    }

    /// <summary>Whether it responds to nothing.</summary>
    public bool IsSilent
    {
        get => _isSilent;
        set => _isSilent = value;
    }

    /// <summary>Sets the addresses of a name. Other names do not exist.</summary>
    public void Set(string name, params string[] addresses) => _names[name] = [.. addresses.Select(IPAddress.Parse)];

    /// <summary>Makes a name unknown.</summary>
    public void Remove(string name) => _names.TryRemove(name, out _);

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();

    private void Run()
    {
        var bytes = new byte[512];
        try
        {
            while (true)
            {
                EndPoint client = new IPEndPoint(IPAddress.Any, 0);
                var length = _socket.ReceiveFrom(bytes, ref client);
                if (!_isSilent)
                {
                    _socket.SendTo(Respond(bytes.AsSpan(0, length)), client);
                }
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The laboratory is closed.
            _socket.Dispose();
        }
    }

    /// <summary>Copies the question and appends the addresses of the wanted family (RFC 1035, section 4).</summary>
    private byte[] Respond(ReadOnlySpan<byte> query)
    {
        var name = NameIn(query, out var end);
        var type = BinaryPrimitives.ReadUInt16BigEndian(query[end..]);
        var isKnown = _names.TryGetValue(name, out var all);
        var addresses = (all ?? []).Where(address => TypeOf(address) == type).ToList();

        var response = new MemoryStream();
        response.Write(query[..2]);
        response.Write([0x81, (byte)(0x80 | (isKnown ? 0 : NoSuchName)), 0, 1, 0, (byte)addresses.Count, 0, 0, 0, 0]);
        response.Write(query[HeaderBytes..(end + 4)]);
        foreach (var address in addresses)
        {
            var bytes = address.GetAddressBytes();
            response.Write([0xc0, HeaderBytes, 0, (byte)type, 0, 1, 0, 0, 0, 0, 0, (byte)bytes.Length]);
            response.Write(bytes);
        }

        return response.ToArray();
    }

    private static string NameIn(ReadOnlySpan<byte> query, out int end)
    {
        var labels = new List<string>();
        for (end = HeaderBytes; query[end] != 0; end += query[end] + 1)
        {
            labels.Add(Encoding.ASCII.GetString(query.Slice(end + 1, query[end])));
        }

        end++;
        return string.Join('.', labels);
    }

    private static ushort TypeOf(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? TypeAaaa : TypeA;
}
