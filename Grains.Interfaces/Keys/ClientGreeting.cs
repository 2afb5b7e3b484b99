using System.Buffers.Binary;
using System.Text;
using Microsoft.AspNetCore.Connections;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The handshake of an Orleans client with a node: the client sends an API key, and the node accepts or
/// refuses it. Then Orleans uses the connection.</summary>
/// <remarks>Format: docs/formats/connections.md.</remarks>
public static class ClientGreeting
{
    /// <summary>The length limit of a key, in bytes.</summary>
    public const int KeyBytesMax = 1_024;

    private const byte Refused = 0;
    private const byte Accepted = 1;
    private const string Header = "Authorization: Bearer ";

    // Orleans starts a connection with a length. Read as a length, these bytes would exceed its limit.
    private static ReadOnlySpan<byte> Magic => "TMK1"u8;

    /// <summary>Extracts the key from a bare key, or from the header line in a key file for curl.</summary>
    /// <exception cref="ArgumentException">The text has no key, or a key that is too long.</exception>
    public static string KeyOf(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var trimmed = text.Trim();
        var key = trimmed.StartsWith(Header, StringComparison.OrdinalIgnoreCase) ? trimmed[Header.Length..] : trimmed;
        return key.Length > 0 && Encoding.UTF8.GetByteCount(key) <= KeyBytesMax
            ? key
            : throw new ArgumentException($"An API key has 1 to {KeyBytesMax} bytes.", nameof(text));
    }

    /// <summary>Sends the key and waits until the node accepts it.</summary>
    /// <exception cref="UnauthorizedAccessException">The node refused the key, or closed the connection.</exception>
    public static async Task SendAsync(ConnectionContext link, string key, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(link);
        if (await FindRefusalAsync(link, key, cancellation) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Reads the key of a client that has connected to this node.</summary>
    /// <returns>The key; null if the client begins without a greeting. Its bytes then remain unread.</returns>
    /// <exception cref="IOException">The connection ended, or the key is too long.</exception>
    public static async Task<string?> ReadKeyAsync(ConnectionContext link, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(link);
        var magic = new byte[Magic.Length];
        var read = await link.Transport.Input.ReadAtLeastAsync(magic.Length, cancellation);
        if (read.Buffer.Length < magic.Length)
        {
            throw new EndOfStreamException("The client sent nothing.");
        }

        System.Buffers.BuffersExtensions.CopyTo(read.Buffer.Slice(0, magic.Length), magic);
        if (!magic.AsSpan().SequenceEqual(Magic))
        {
            link.Transport.Input.AdvanceTo(read.Buffer.Start);
            return null;
        }

        link.Transport.Input.AdvanceTo(read.Buffer.GetPosition(magic.Length));
        var length = new byte[sizeof(ushort)];
        await StreamOf(link).ReadExactlyAsync(length, cancellation);
        var byteCount = BinaryPrimitives.ReadUInt16LittleEndian(length);
        var key = byteCount <= KeyBytesMax ? new byte[byteCount] : throw new IOException("The API key is too long.");
        await StreamOf(link).ReadExactlyAsync(key, cancellation);
        return Encoding.UTF8.GetString(key);
    }

    /// <summary>Confirms the key to the client.</summary>
    public static async Task AcceptAsync(ConnectionContext link, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(link);
        await link.Transport.Output.WriteAsync(new[] { Accepted }, cancellation);
    }

    /// <summary>Reports to the client that its key is unknown or has expired, and waits until it has closed the
    /// connection or sends more. If a key cannot be checked now, close the connection instead.</summary>
    public static async Task RefuseAsync(ConnectionContext link, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(link);
        await link.Transport.Output.WriteAsync(new[] { Refused }, cancellation);

        // A connection that is closed at once may drop the byte.
        await link.Transport.Input.ReadAsync(cancellation);
    }

    /// <summary>Sends the key. Returns an error if the node says that the key is invalid, and otherwise null.</summary>
    /// <exception cref="UnauthorizedAccessException">The node closed the connection.</exception>
    internal static async Task<UnauthorizedAccessException?> FindRefusalAsync(
        ConnectionContext link, string key, CancellationToken cancellation)
    {
        await link.Transport.Output.WriteAsync(FrameOf(key), cancellation);
        var answer = new byte[1];
        try
        {
            await StreamOf(link).ReadExactlyAsync(answer, cancellation);
        }
        catch (EndOfStreamException ended)
        {
            throw new UnauthorizedAccessException(
                $"The node {link.RemoteEndPoint} closed the connection. It is starting or stopping, or it does not "
                + "accept the API key.",
                ended);
        }

        return answer[0] == Accepted
            ? null
            : new UnauthorizedAccessException(
                $"The node {link.RemoteEndPoint} does not accept the API key: it is unknown, deleted or expired.");
    }

    private static byte[] FrameOf(string key)
    {
        var text = Encoding.UTF8.GetBytes(key);
        var length = new byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16LittleEndian(length, (ushort)text.Length);
        return [.. Magic, .. length, .. text];
    }

    private static Stream StreamOf(ConnectionContext link) => link.Transport.Input.AsStream(leaveOpen: true);
}
