using TimeMachine.Core.Encoding;

namespace TimeMachine.Grains.Links;

/// <summary>One message on a peer link. The frame owns its body. Format: docs/formats/peer-link.md.</summary>
internal readonly record struct Frame(FrameKind Kind, byte[] Body)
{
    public const int HeadBytes = sizeof(uint) + sizeof(FrameKind) + sizeof(uint);

    /// <summary>The reading end closes the link if a frame announces a longer body.</summary>
    public const int BodyBytesMax = 4 * 1024 * 1024;

    public static void Write(ByteWriter writer, FrameKind kind, ReadOnlySpan<byte> body)
    {
        writer.U32((uint)body.Length);
        writer.U8((byte)kind);
        writer.U32(Crc32C.Of(body));
        writer.Raw(body);
    }
}
