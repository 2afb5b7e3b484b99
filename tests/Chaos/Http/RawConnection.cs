using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace TimeMachine.Chaos.Http;

/// <summary>One HTTP connection with one request at a time. It connects again after a failure.</summary>
/// <remarks>It generates load with less CPU than an HTTP client, and never repeats a request. So a measurement shows
/// the nodes, which share the machine with it, and counts each refusal.</remarks>
/// <param name="server">The server.</param>
/// <param name="key">The API key; null for none.</param>
internal sealed class RawConnection(Uri server, string? key) : IDisposable
{
    private readonly string _headers = $"Host: {server.Authority}\r\nContent-Type: application/json\r\n"
        + (key is null ? "" : $"Authorization: Bearer {key}\r\n");

    private readonly ArrayBufferWriter<byte> _request = new();
    private Stream? _stream;
    private HttpReader? _reader;

    /// <summary>The body of the last response; empty if there was none.</summary>
    public ReadOnlySpan<byte> Body => _reader is null ? [] : _reader.Body;

    /// <summary>Sends a request.</summary>
    /// <param name="target">The method, a space, and the path.</param>
    /// <param name="body">JSON in ASCII.</param>
    /// <returns>The status; 0 if the connection failed.</returns>
    public async ValueTask<int> SendAsync(string target, string body = "")
    {
        _request.ResetWrittenCount();
        Encoding.UTF8.GetBytes($"{target} HTTP/1.1\r\n{_headers}Content-Length: {body.Length}\r\n\r\n", _request);
        Encoding.UTF8.GetBytes(body, _request);
        try
        {
            _reader ??= new HttpReader(await ConnectAsync());
            await _stream!.WriteAsync(_request.WrittenMemory);
            return await _reader.TryReadAsync()
                ? (int)HttpReader.NumberAfter(_reader.Head, " "u8)
                : throw new EndOfStreamException();
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            Dispose();
            return 0;
        }
    }

    public void Dispose()
    {
        _stream?.Dispose();
        (_stream, _reader) = (null, null);
    }

    private async Task<Stream> ConnectAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server.IdnHost, server.Port);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }

        _stream = new NetworkStream(socket, ownsSocket: true);
        if (server.Scheme == Uri.UriSchemeHttps)
        {
            var secure = new SslStream(_stream);
            _stream = secure;
            await secure.AuthenticateAsClientAsync(server.IdnHost);
        }

        return _stream;
    }
}
