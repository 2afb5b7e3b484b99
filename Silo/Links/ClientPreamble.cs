using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Session;

namespace TimeMachine.Silo.Links;

/// <summary>The first message of an Orleans client on a connection.</summary>
/// <param name="Client">The id that the client has chosen.</param>
/// <param name="Bytes">The size of the message, with its length field.</param>
internal readonly record struct ClientPreamble(GrainId Client, int Bytes)
{
    private const int BodyBytesMax = 1_024;

    /// <summary>Reads the preamble, and leaves it in the input for Orleans.</summary>
    /// <exception cref="IOException">The connection ended, or the preamble is too long.</exception>
    public static async Task<ClientPreamble> PeekAsync(
        PipeReader input, SerializerSessionPool sessions, CancellationToken cancellation)
    {
        var bodyBytes = BinaryPrimitives.ReadUInt32LittleEndian(await PeekAsync(input, sizeof(int), cancellation));
        var bytes = bodyBytes <= BodyBytesMax
            ? await PeekAsync(input, sizeof(int) + (int)bodyBytes, cancellation)
            : throw new IOException("The peer is not an Orleans client.");

        // The body is an object whose first fields are the version of the protocol and the id.
        using var session = sessions.GetSession();
        var reader = Reader.Create(bytes.AsSpan(sizeof(int)), session);
        reader.ReadFieldHeader();
        reader.ConsumeUnknownField(reader.ReadFieldHeader());
        var client = session.CodecProvider.GetCodec<GrainId>().ReadValue(ref reader, reader.ReadFieldHeader());
        return new ClientPreamble(client, bytes.Length);
    }

    private static async Task<byte[]> PeekAsync(PipeReader input, int byteCount, CancellationToken cancellation)
    {
        var buffer = (await input.ReadAtLeastAsync(byteCount, cancellation)).Buffer;
        var bytes = buffer.Length >= byteCount ? buffer.Slice(0, byteCount).ToArray() : null;
        input.AdvanceTo(buffer.Start);
        return bytes ?? throw new EndOfStreamException("The client sent no preamble.");
    }
}
