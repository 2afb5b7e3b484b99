using System.Net;
using System.Net.Sockets;

namespace TimeMachine.Chaos.Http;

/// <summary>Accepts webhooks, with less CPU than a web server.</summary>
internal sealed class RawServer : IDisposable
{
    private static readonly byte[] Accepted = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray();
    private readonly TcpListener _listener;
    private readonly Action<HttpReader> _record;
    private readonly CancellationTokenSource _ending = new();

    /// <summary>Listens on a free port.</summary>
    /// <param name="address">An address of this machine.</param>
    /// <param name="record">Gets each request, on any thread.</param>
    public RawServer(IPAddress address, Action<HttpReader> record)
    {
        _record = record;
        _listener = new TcpListener(address, 0);
        _listener.Start();
        _ = AcceptAsync(_ending.Token);
    }

    /// <summary>Returns the response to a request, or null to accept it. With no bytes, the request hangs.</summary>
    public Func<HttpReader, byte[]?>? Refuse { get; set; }

    public Uri Url => new($"http://{_listener.LocalEndpoint}/");

    /// <summary>Runs before each response; null to respond at once.</summary>
    public Func<Task>? Work { get; init; }

    public void Dispose()
    {
        _ending.Cancel();
        _listener.Dispose();
        _ending.Dispose();
    }

    private async Task AcceptAsync(CancellationToken ending)
    {
        while (true)
        {
            var socket = await _listener.AcceptSocketAsync(ending);
            _ = Task.Run(() => ServeAsync(socket, ending), CancellationToken.None);
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken ending)
    {
        socket.NoDelay = true;
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        await using var closing = ending.Register(socket.Dispose);
        var reader = new HttpReader(stream);
        try
        {
            while (await reader.TryReadAsync())
            {
                _record(reader);
                await (Work?.Invoke() ?? Task.CompletedTask);
                await stream.WriteAsync(Refuse?.Invoke(reader) ?? Accepted, CancellationToken.None);
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The node was killed, or the measurement has ended. A job that never arrives counts as missing.
            return;
        }
    }
}
