using TimeMachine.Core.Encoding;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

/// <summary>Messages that a test writes itself, in place of a peer.</summary>
internal static class PeerMessages
{
    /// <summary>Builds an append; each entry has a term and a payload of zeros. Without a payload, it is
    /// the first entry of a new leader.</summary>
    public static RaftMessage Append(
        (GroupId Group, Member From, Member To) way,
        int term,
        (int Index, int Term) before,
        int commit,
        params (int Term, int Bytes)[] entries)
    {
        var writer = new ByteWriter();
        for (var i = 0; i < entries.Length; i++)
        {
            var index = new LogIndex(before.Index + i + 1);
            var (entryTerm, bytes) = entries[i];
            var kind = bytes == 0 ? EntryKind.Empty : EntryKind.Commands;
            RaftMessageCodec.WriteEntry(writer, new Entry(index, new Term(entryTerm), kind, new byte[bytes]));
        }

        return new RaftMessage
        {
            Kind = RaftMessageKind.AppendEntries,
            Group = way.Group,
            From = way.From.Replica,
            To = way.To.Replica,
            Term = new Term(term),
            Index = new LogIndex(before.Index),
            LogTerm = new Term(before.Term),
            Commit = new LogIndex(commit),
            EntriesFirst = new LogIndex(before.Index + 1),
            EntryCount = entries.Length,
            EntriesBytes = writer.Written.ToArray(),
        };
    }

    /// <summary>Hands a message to node 2 as its peer would send it.</summary>
    public static void Deliver(EngineNode node, in RaftMessage message, NodeId from, MonoMs now)
    {
        var channel = message.Kind == RaftMessageKind.AppendEntries ? PeerChannel.Data : PeerChannel.Control;
        var writer = new ByteWriter();
        var header = new PeerBatchHeader(
            from, new NodeId(2), channel, 1, 0, 0, 0, default, default, IsStorageFull: false);
        header.Write(writer);
        RaftMessageCodec.Write(writer, message, log: null);
        writer.U32(Crc32C.Of(writer.Written));
        Assert.Equal(ErrorCode.None, node.Engine.Receive(writer.Written.ToArray(), now));
    }
}
