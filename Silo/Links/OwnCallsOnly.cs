using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Session;

namespace TimeMachine.Silo.Links;

/// <summary>The connection of a client with a limited key. It passes on only calls whose sender is this client. Orleans
/// does not check the sender, so the client could otherwise use the key of another one.</summary>
/// <remarks>A message begins with two lengths, its flags, its number and its sender. If Orleans changes that order,
/// these connections are closed, and the tests fail.</remarks>
internal sealed class OwnCallsOnly(IDuplexPipe transport, ClientPreamble preamble, SerializerSessionPool sessions)
    : IDuplexPipe
{
    private const int LengthsBytes = 8;
    private const int DirectionAt = LengthsBytes + 2;
    private const int SenderAt = LengthsBytes + 12;
    private const int Request = 1;
    private const int OneWay = 3;
    private readonly Pipe _checked = new();

    public PipeReader Input => _checked.Reader;

    public PipeWriter Output => transport.Output;

    /// <summary>Passes messages to <see cref="Input"/> until the connection ends, or a message is refused.</summary>
    public async Task PassAsync(CancellationToken ended)
    {
        var sender = SenderBytes();
        var head = new byte[SenderAt + sender.Length];
        Exception? end = null;
        try
        {
            await CopyAsync(preamble.Bytes, ended);
            await using var input = transport.Input.AsStream(leaveOpen: true);
            while (true)
            {
                await input.ReadExactlyAsync(head, ended);
                var restBytes = RestBytesOf(head, sender);
                _checked.Writer.Write(head);
                await CopyAsync(restBytes, ended);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or InvalidDataException)
        {
            // Orleans logs the error with which its input ends, and closes the connection.
            end = error is InvalidDataException ? error : null;
        }
        finally
        {
            await _checked.Writer.CompleteAsync(end);
        }
    }

    private static long RestBytesOf(ReadOnlySpan<byte> head, ReadOnlySpan<byte> sender)
    {
        long headerBytes = BinaryPrimitives.ReadUInt32LittleEndian(head);
        long bodyBytes = BinaryPrimitives.ReadUInt32LittleEndian(head[sizeof(int)..]);
        var isOwnCall = LengthsBytes + headerBytes >= head.Length
            && (head[DirectionAt] & 0x0F) is Request or OneWay
            && head[SenderAt..].SequenceEqual(sender);
        return isOwnCall
            ? LengthsBytes + headerBytes + bodyBytes - head.Length
            : throw new InvalidDataException("A client with a limited key sent a message that is not its own call.");
    }

    private async Task CopyAsync(long byteCount, CancellationToken ended)
    {
        while (byteCount > 0)
        {
            var read = await transport.Input.ReadAsync(ended);
            var part = read.Buffer.Slice(0, Math.Min(byteCount, read.Buffer.Length));
            foreach (var segment in part)
            {
                _checked.Writer.Write(segment.Span);
            }

            byteCount -= part.Length;
            transport.Input.AdvanceTo(part.End);
            var flushed = await _checked.Writer.FlushAsync(ended);
            if (read.IsCanceled || flushed.IsCompleted || (read.IsCompleted && byteCount > 0))
            {
                throw new EndOfStreamException();
            }
        }
    }

    private byte[] SenderBytes()
    {
        using var session = sessions.GetSession();
        var bytes = new ArrayBufferWriter<byte>();
        var writer = Writer.Create(bytes, session);
        IdSpanCodec.WriteRaw(ref writer, preamble.Client.Type.Value);
        IdSpanCodec.WriteRaw(ref writer, preamble.Client.Key);
        writer.Commit();
        return bytes.WrittenSpan.ToArray();
    }
}
