using TimeMachine.Core.Encoding;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>One heartbeat for all quiet groups that a node leads and its peer follows, or the response to it.</summary>
/// <param name="IsResponse">Whether the followers' node is the sender.</param>
/// <param name="Session">The process of the leaders' node.</param>
/// <param name="SentAt">When that process sent the pulse, on its monotonic clock.</param>
/// <param name="Groups">One bit for each group. A response has the groups for which the pulse was accepted.</param>
/// <remarks>Format: docs/formats/peer-batch.md.</remarks>
public readonly record struct Pulse(bool IsResponse, ulong Session, MonoMs SentAt, ReadOnlyMemory<byte> Groups)
{
    /// <summary>The largest set of groups, in bytes. A pulse with a larger one is malformed.</summary>
    public const int GroupsBytesMax = 1_024;

    // Pulses stand between Raft messages, whose kinds are below these.
    private const byte RequestKind = 128;
    private const byte ResponseKind = 129;

    public void Write(ByteWriter writer)
    {
        writer.U8(RaftMessageCodec.Version);
        writer.U8(IsResponse ? ResponseKind : RequestKind);
        writer.U64(Session);
        writer.VarI64(SentAt.Value);
        writer.Bytes(Groups.Span);
    }

    /// <summary>Reads the pulse at <paramref name="position"/> of a batch's body, and advances past it.</summary>
    /// <returns>False, with the position unchanged, if no well-formed pulse begins there.</returns>
    public static bool TryRead(ReadOnlyMemory<byte> body, ref int position, out Pulse pulse)
    {
        pulse = default;
        var rest = body.Span[position..];
        if (rest is not [RaftMessageCodec.Version, RequestKind or ResponseKind, ..])
        {
            return false;
        }

        var reader = new ByteReader(rest);
        var isResponse = reader.Raw(2)[1] == ResponseKind;
        var (session, sentAt, length) = (reader.U64(), reader.VarI64(), reader.Bytes(GroupsBytesMax).Length);
        if (reader.Failed)
        {
            return false;
        }

        position += reader.Position;
        pulse = new Pulse(isResponse, session, new MonoMs(sentAt), body.Slice(position - length, length));
        return true;
    }
}
