using Orleans.Concurrency;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Cluster;

/// <summary>Encodes the reply to a call between nodes: the known leader, the answer, a page of a list, and only
/// for a query its result.</summary>
internal static class CallReply
{
    private const byte Version = 1;
    private const int BytesMax = 64 * 1024 * 1024;

    public static Immutable<byte[]> Encode(in CallAnswer call)
    {
        var answer = new ByteWriter();
        call.Answer.Write(answer);
        var page = new ByteWriter();
        call.Answer.Page?.Write(page);
        var writer = new ByteWriter(answer.Written.Length + page.Written.Length + 16);
        writer.U8(Version);
        writer.VarInt(call.Leader.Value);
        writer.Bytes(answer.Written);
        writer.Bytes(page.Written);
        call.Answer.Result?.Write(writer);
        return new Immutable<byte[]>(writer.Written.ToArray());
    }

    public static Immutable<byte[]> Refusal(ErrorCode code) => Encode(new CallAnswer(0, new JobAnswer(code), default));

    /// <summary>Decodes another node's reply.</summary>
    /// <exception cref="InvalidDataException">This version cannot read the reply.</exception>
    public static CallAnswer Decode(byte[] bytes)
    {
        var reader = new ByteReader(bytes);
        var version = reader.U8();
        var leader = reader.VarInt(ushort.MaxValue);
        var answerBytes = Part(bytes, ref reader);
        var pageBytes = Part(bytes, ref reader);
        JobListPage? page = null;
        var result = reader.Remaining > 0 ? QueryResult.Read(bytes.AsMemory(reader.Position)) : null;
        var isRead = (reader.AtEnd || result is not null) && version == Version
            && JobAnswer.TryRead(answerBytes, out _) == ErrorCode.None
            && (pageBytes.Length == 0 || JobListPage.TryRead(pageBytes, out page) == ErrorCode.None);
        if (!isRead)
        {
            throw new InvalidDataException("Another node sent a response that this version cannot read.");
        }

        JobAnswer.TryRead(answerBytes, out var answer);
        return new CallAnswer(0, answer with { Page = page, Result = result }, new NodeId(leader));
    }

    private static ReadOnlyMemory<byte> Part(byte[] bytes, ref ByteReader reader)
    {
        var length = reader.Bytes(BytesMax).Length;
        return bytes.AsMemory(reader.Position - length, length);
    }
}
