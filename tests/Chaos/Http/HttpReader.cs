using System.Buffers.Text;

namespace TimeMachine.Chaos.Http;

/// <summary>Reads the HTTP/1.1 requests or responses that nodes write: a body always has a <c>Content-Length</c>.
/// </summary>
/// <remarks>The benchmark shares the machine with the nodes, so it must use far less CPU than they do. For that reason
/// it uses neither HttpClient nor Kestrel.</remarks>
internal sealed class HttpReader(Stream stream)
{
    private const int BytesMax = 512 * 1024 * 1024;
    private byte[] _buffer = new byte[2_048];
    private int _headBytes;
    private int _byteCount;

    /// <summary>The first line and the headers of the last message.</summary>
    public ReadOnlySpan<byte> Head => _buffer.AsSpan(0, _headBytes);

    /// <summary>The body of the last message.</summary>
    public ReadOnlySpan<byte> Body => _buffer.AsSpan(_headBytes, _byteCount - _headBytes);

    /// <summary>Returns the number that follows a text; 0 if there is none.</summary>
    public static long NumberAfter(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> text) =>
        bytes.IndexOf(text) is >= 0 and var at
        && Utf8Parser.TryParse(bytes[(at + text.Length)..], out long number, out _)
            ? number
            : 0;

    /// <summary>Reads the next message; returns false if the connection ends first.</summary>
    public async ValueTask<bool> TryReadAsync()
    {
        _byteCount = 0;
        do
        {
            if (_byteCount == _buffer.Length)
            {
                Array.Resize(ref _buffer, _byteCount < BytesMax ? 2 * _byteCount : throw new IOException("Too long."));
            }

            var read = await stream.ReadAsync(_buffer.AsMemory(_byteCount));
            if (read == 0)
            {
                return false;
            }

            _byteCount += read;
        }
        while (!IsComplete());
        return true;
    }

    private bool IsComplete()
    {
        var end = _buffer.AsSpan(0, _byteCount).IndexOf("\r\n\r\n"u8);
        _headBytes = end + 4;
        return end >= 0 && Body.Length >= NumberAfter(Head, "\nContent-Length: "u8);
    }
}
