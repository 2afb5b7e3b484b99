using TimeMachine.Core.Encoding;

namespace TimeMachine.Grains.Links;

/// <summary>Splits a stream into frames.</summary>
internal sealed class FrameReader(Stream stream)
{
    private byte[] _buffer = new byte[64 * 1024];
    private int _byteCount;

    /// <summary>Waits until at least one frame is complete, and returns all complete frames.</summary>
    /// <exception cref="IOException">The stream has ended or failed.</exception>
    /// <exception cref="InvalidDataException">A frame is too long, damaged, or of an unknown kind.</exception>
    public async ValueTask<List<Frame>> ReadAsync()
    {
        var frames = new List<Frame>();
        while (frames.Count == 0)
        {
            if (_byteCount == _buffer.Length)
            {
                Array.Resize(ref _buffer, Math.Min(2 * _byteCount, Frame.HeadBytes + Frame.BodyBytesMax));
            }

            var count = await stream.ReadAsync(_buffer.AsMemory(_byteCount)).ConfigureAwait(false);
            _byteCount += count > 0 ? count : throw new EndOfStreamException();
            var rest = _buffer.AsSpan(0, _byteCount);
            while (First(rest) is { } frame)
            {
                frames.Add(frame);
                rest = rest[(Frame.HeadBytes + frame.Body.Length)..];
            }

            rest.CopyTo(_buffer);
            _byteCount = rest.Length;
        }

        return frames;
    }

    private static Frame? First(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var (length, kind, checksum) = (reader.U32(), (FrameKind)reader.U8(), reader.U32());
        if (reader.Failed)
        {
            return null;
        }

        if (length > Frame.BodyBytesMax || !Enum.IsDefined(kind))
        {
            throw new InvalidDataException($"A frame of kind {kind} with {length} bytes is not allowed.");
        }

        var body = reader.Raw((int)length);
        return reader.Failed ? null
            : Crc32C.Of(body) == checksum ? new Frame(kind, body.ToArray())
            : throw new InvalidDataException("A frame has a wrong checksum.");
    }
}
