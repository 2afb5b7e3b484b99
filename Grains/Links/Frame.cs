using TimeMachine.Core.Encoding;

namespace TimeMachine.Grains.Links;

/// <summary>One message on a peer link. Format: docs/formats/peer-link.md.</summary>
/// <param name="Kind">The content.</param>
/// <param name="Body">The bytes, which belong to this frame alone.</param>
internal readonly record struct Frame(FrameKind Kind, byte[] Body)
{
    public const int HeadBytes = sizeof(uint) + sizeof(FrameKind) + sizeof(uint);

    /// <summary>The receiver closes a link on which a longer body is announced.</summary>
    public const int BodyBytesMax = 4 * 1024 * 1024;

    public static void Write(ByteWriter writer, FrameKind kind, ReadOnlySpan<byte> body)
    {
        writer.U32((uint)body.Length);
        writer.U8((byte)kind);
        writer.U32(Crc32C.Of(body));
        writer.Raw(body);
    }
}
