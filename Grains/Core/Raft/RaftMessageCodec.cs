using System.Buffers.Binary;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Raft;

/// <summary>Encodes and decodes messages and their entries: see docs/formats/raft-message.md.</summary>
public static class RaftMessageCodec
{
    /// <summary>The format version that is written, and the only one that is read.</summary>
    public const byte Version = 1;

    public const int EntriesMax = 65_536;

    /// <summary>The largest payload of one entry, in bytes.</summary>
    public const int PayloadBytesMax = 16 * 1024 * 1024;

    private const ulong NumberMax = 1UL << 61;
    private const int ChunkBytesMax = 1024 * 1024;
    private const int ConfigurationBytesMax = 4096;

    /// <summary>Writes a message. An append without encoded entries takes them from <paramref name="log"/>.</summary>
    /// <exception cref="InvariantViolationException">The kind is unknown, or the log lacks the entries.</exception>
    public static void Write(ByteWriter writer, in RaftMessage message, RaftLog? log)
    {
        writer.U8(Version);
        writer.U8((byte)message.Kind);
        writer.VarInt(message.Group.Value);
        writer.U64(message.From.Value);
        writer.U64(message.To.Value);
        WriteNumber(writer, message.Term.Value);
        switch (message.Kind)
        {
            case RaftMessageKind.RequestPreVote or RaftMessageKind.RequestVote:
                WritePoint(writer, message);
                writer.Bool(message.IsForced);
                break;
            case RaftMessageKind.PreVoteResponse or RaftMessageKind.VoteResponse:
                writer.Bool(message.IsRejected);
                break;
            case RaftMessageKind.AppendEntries:
                WritePoint(writer, message);
                WriteNumber(writer, message.Commit.Value);
                WriteEntries(writer, message, log);
                break;
            case RaftMessageKind.AppendResponse:
                WriteAppendResponse(writer, message);
                break;
            case RaftMessageKind.Heartbeat:
                WriteNumber(writer, message.Index.Value);
                WriteNumber(writer, message.Commit.Value);
                WriteNumber(writer, message.ReadRound);
                break;
            case RaftMessageKind.HeartbeatResponse:
                WriteNumber(writer, message.ReadRound);
                WriteNumber(writer, message.Applied.Value);
                break;
            case RaftMessageKind.RowsWanted:
                WriteNumber(writer, message.ReadRound);
                WriteNumber(writer, message.Applied.Value);
                WriteNumber(writer, message.Index.Value);
                break;
            case RaftMessageKind.InstallSnapshot:
                WriteSnapshot(writer, message);
                break;
            case RaftMessageKind.InstallSnapshotResponse:
                writer.U64(message.SnapshotId);
                WriteNumber(writer, message.Offset);
                writer.Bool(message.IsLast);
                break;
            case RaftMessageKind.TimeoutNow:
                break;
            default:
                Invariant.Fail("unknown message kind");
                break;
        }
    }

    /// <summary>Reads the message at <paramref name="position"/> and advances past it. The message refers to
    /// <paramref name="bytes"/>, which must outlive it.</summary>
    /// <returns>False, with the position unchanged, for malformed input or a newer version. Never throws.</returns>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, ref int position, out RaftMessage message)
    {
        message = default;
        if ((uint)position > (uint)bytes.Length)
        {
            return false;
        }

        var reader = new ByteReader(bytes.Span[position..]);
        if (reader.U8() != Version)
        {
            return false;
        }

        message.Kind = (RaftMessageKind)reader.U8();
        message.Group = new GroupId(reader.VarInt());
        message.From = new ReplicaId(reader.U64());
        message.To = new ReplicaId(reader.U64());
        message.Term = new Term(ReadNumber(ref reader));
        ReadFields(ref reader, ref message, bytes[position..]);
        if (reader.Failed)
        {
            message = default;
            return false;
        }

        position += reader.Position;
        return true;
    }

    /// <summary>Checks that the entries of an append decode, and that their terms are in order.</summary>
    public static bool HasValidEntries(in RaftMessage message)
    {
        var reader = new ByteReader(message.EntriesBytes.Span);
        var previous = message.LogTerm;
        for (var i = 0; i < message.EntryCount; i++)
        {
            if (!TryReadEntry(ref reader, out var term, out var kind, out var payload)
                || term < previous
                || (kind == EntryKind.Configuration && !Configuration.TryDecode(payload, out _)))
            {
                return false;
            }

            previous = term;
        }

        return previous <= message.Term && reader.AtEnd && message.Index.Value >= 0;
    }

    /// <summary>Writes one entry of an append: term, kind and payload.</summary>
    public static void WriteEntry(ByteWriter writer, in Entry entry)
    {
        WriteNumber(writer, entry.Term.Value);
        writer.U8((byte)entry.Kind);
        writer.Bytes(entry.Payload.Span);
    }

    /// <summary>Reads one entry of an append. Returns false if it is malformed.</summary>
    public static bool TryReadEntry(
        ref ByteReader reader, out Term term, out EntryKind kind, out ReadOnlySpan<byte> payload)
    {
        term = new Term(ReadNumber(ref reader));
        kind = (EntryKind)reader.U8();
        payload = reader.Bytes(PayloadBytesMax);
        var isKnown = kind is EntryKind.Empty or EntryKind.Commands or EntryKind.Configuration;
        return !reader.Failed && isKnown && term.Value > 0;
    }

    private static void WritePoint(ByteWriter writer, in RaftMessage message)
    {
        WriteNumber(writer, message.Index.Value);
        WriteNumber(writer, message.LogTerm.Value);
    }

    private static void WriteNumber(ByteWriter writer, long value)
    {
        Invariant.Require(value >= 0);
        writer.VarU64((ulong)value);
    }

    /// <summary>Reads an index, term or round. Real values never approach the bound, which keeps the sum of two values
    /// from overflowing.</summary>
    private static long ReadNumber(ref ByteReader reader)
    {
        var value = reader.VarU64();
        if (value > NumberMax)
        {
            reader.Fail();
            return 0;
        }

        return (long)value;
    }

    private static void WriteEntries(ByteWriter writer, in RaftMessage message, RaftLog? log)
    {
        writer.VarInt(message.EntryCount);
        if (message.EntryCount == 0)
        {
            return;
        }

        var start = writer.Length;
        writer.U32(0);
        if (!message.EntriesBytes.IsEmpty)
        {
            writer.Raw(message.EntriesBytes.Span);
        }
        else
        {
            for (var index = message.EntriesFirst; index <= message.EntriesLast; index += 1)
            {
                Entry entry = default;
                var isThere = log is not null && log.TryGet(index, out entry);
                Invariant.Require(isThere);
                WriteEntry(writer, entry);
            }
        }

        var length = (uint)(writer.Length - start - 4);
        BinaryPrimitives.WriteUInt32LittleEndian(writer.PatchAt(start, 4), length);
    }

    private static void WriteAppendResponse(ByteWriter writer, in RaftMessage message)
    {
        WriteNumber(writer, message.Index.Value);
        writer.Bool(message.IsRejected);
        WriteNumber(writer, message.HintIndex.Value);
        WriteNumber(writer, message.HintTerm.Value);
        WriteNumber(writer, message.Applied.Value);
    }

    private static void WriteSnapshot(ByteWriter writer, in RaftMessage message)
    {
        WritePoint(writer, message);
        writer.U64(message.SnapshotId);
        WriteNumber(writer, message.Offset);
        writer.Bool(message.IsLast);
        writer.Bytes(message.ConfigurationBytes.Span);
        writer.Bytes(message.ChunkBytes.Span);
    }

    private static void ReadFields(ref ByteReader reader, ref RaftMessage message, ReadOnlyMemory<byte> bytes)
    {
        switch (message.Kind)
        {
            case RaftMessageKind.RequestPreVote or RaftMessageKind.RequestVote:
                ReadPoint(ref reader, ref message);
                message.IsForced = reader.Bool();
                break;
            case RaftMessageKind.PreVoteResponse or RaftMessageKind.VoteResponse:
                message.IsRejected = reader.Bool();
                break;
            case RaftMessageKind.AppendEntries:
                ReadPoint(ref reader, ref message);
                message.Commit = new LogIndex(ReadNumber(ref reader));
                ReadEntries(ref reader, ref message, bytes);
                break;
            case RaftMessageKind.AppendResponse:
                message.Index = new LogIndex(ReadNumber(ref reader));
                message.IsRejected = reader.Bool();
                message.HintIndex = new LogIndex(ReadNumber(ref reader));
                message.HintTerm = new Term(ReadNumber(ref reader));
                message.Applied = new LogIndex(ReadNumber(ref reader));
                break;
            case RaftMessageKind.Heartbeat:
                message.Index = new LogIndex(ReadNumber(ref reader));
                message.Commit = new LogIndex(ReadNumber(ref reader));
                message.ReadRound = ReadNumber(ref reader);
                break;
            case RaftMessageKind.HeartbeatResponse:
                message.ReadRound = ReadNumber(ref reader);
                message.Applied = new LogIndex(ReadNumber(ref reader));
                break;
            case RaftMessageKind.RowsWanted:
                message.ReadRound = ReadNumber(ref reader);
                message.Applied = new LogIndex(ReadNumber(ref reader));
                message.Index = new LogIndex(ReadNumber(ref reader));
                break;
            case RaftMessageKind.InstallSnapshot:
                ReadSnapshot(ref reader, ref message, bytes);
                break;
            case RaftMessageKind.InstallSnapshotResponse:
                message.SnapshotId = reader.U64();
                message.Offset = ReadNumber(ref reader);
                message.IsLast = reader.Bool();
                break;
            case RaftMessageKind.TimeoutNow:
                break;
            default:
                reader.Fail();
                break;
        }
    }

    private static void ReadPoint(ref ByteReader reader, ref RaftMessage message)
    {
        message.Index = new LogIndex(ReadNumber(ref reader));
        message.LogTerm = new Term(ReadNumber(ref reader));
    }

    private static void ReadEntries(ref ByteReader reader, ref RaftMessage message, ReadOnlyMemory<byte> bytes)
    {
        message.EntryCount = reader.VarInt(EntriesMax);
        message.EntriesFirst = message.Index + 1;
        if (message.EntryCount > 0)
        {
            var length = reader.U32();
            message.EntriesBytes = Slice(ref reader, length, bytes);
        }
    }

    private static void ReadSnapshot(ref ByteReader reader, ref RaftMessage message, ReadOnlyMemory<byte> bytes)
    {
        ReadPoint(ref reader, ref message);
        message.SnapshotId = reader.U64();
        message.Offset = ReadNumber(ref reader);
        message.IsLast = reader.Bool();
        message.ConfigurationBytes = Slice(ref reader, (uint)reader.VarInt(ConfigurationBytesMax), bytes);
        message.ChunkBytes = Slice(ref reader, (uint)reader.VarInt(ChunkBytesMax), bytes);
    }

    private static ReadOnlyMemory<byte> Slice(ref ByteReader reader, uint length, ReadOnlyMemory<byte> bytes)
    {
        if (length > (uint)reader.Remaining)
        {
            reader.Fail();
            return default;
        }

        var start = reader.Position;
        reader.Raw((int)length);
        return bytes.Slice(start, (int)length);
    }
}
