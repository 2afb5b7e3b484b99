using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Links;

/// <summary>The bodies of <see cref="FrameKind.Call"/> and <see cref="FrameKind.Reply"/>. Both begin with the call's id
/// and one number.</summary>
internal static class CallFrames
{
    public static void WriteCall(ByteWriter writer, CallId id, GroupId group, JobRequest request)
    {
        WriteHead(writer, id, group.Value);
        request.Write(writer);
    }

    public static void WriteReply(ByteWriter writer, CallId id, NodeId leader, in JobAnswer answer)
    {
        WriteHead(writer, id, leader.Value);
        answer.Write(writer);
    }

    /// <summary>Reads a call. If its request is malformed, the returned error is the response to the call.</summary>
    public static ErrorCode TryReadCall(byte[] body, out CallId id, out GroupId group, out JobRequest? request)
    {
        (id, var number, var rest) = ReadHead(body);
        group = new GroupId(number);
        return JobRequest.TryRead(rest, out request);
    }

    /// <summary>Reads a reply. If its response is malformed, the outcome is unknown.</summary>
    public static (CallId Id, NodeId Leader, JobAnswer Answer) ReadReply(byte[] body)
    {
        var (id, number, rest) = ReadHead(body);
        var isRead = JobAnswer.TryRead(rest, out var answer) == ErrorCode.None;
        return (id, new NodeId(number), isRead ? answer : new JobAnswer(ErrorCode.OutcomeUnknown));
    }

    private static void WriteHead(ByteWriter writer, CallId id, int number)
    {
        writer.U64(id.Process);
        writer.VarU64(id.Number);
        writer.VarInt(number);
    }

    private static (CallId Id, int Number, ReadOnlyMemory<byte> Remainder) ReadHead(byte[] body)
    {
        var reader = new ByteReader(body);
        var (id, number) = (new CallId(reader.U64(), reader.VarU64()), reader.VarInt(ushort.MaxValue));
        return reader.Failed ? default : (id, number, body.AsMemory(reader.Position));
    }
}
