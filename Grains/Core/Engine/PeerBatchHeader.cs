using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Engine;

/// <summary>One of the two channels to a peer. Control messages never wait for data.</summary>
public enum PeerChannel : byte
{
    /// <summary>Votes, heartbeats and responses.</summary>
    Control = 1,

    /// <summary>Entries and parts of snapshots.</summary>
    Data = 2,
}

/// <summary>The header of every batch to a peer.</summary>
/// <param name="From">The sending node.</param>
/// <param name="To">The destination node.</param>
/// <param name="Channel">The channel that carries the batch.</param>
/// <param name="Session">Identifies one run of the sender's process. Byte counts restart with each session.</param>
/// <param name="SentBytes">Data bytes sent to this peer in the session, this batch included.</param>
/// <param name="SeenSession">The destination's session that <paramref name="SeenBytes"/> refers to.</param>
/// <param name="SeenBytes">The highest <paramref name="SentBytes"/> received from the destination.</param>
/// <param name="DueNow">The sender's due clock.</param>
/// <param name="WallNow">The sender's wall clock.</param>
/// <param name="IsStorageFull">Whether the sender's disk accepts no new work.</param>
/// <remarks>Format: docs/formats/peer-batch.md. The batch ends with a CRC32C of all preceding bytes.</remarks>
public readonly record struct PeerBatchHeader(
    NodeId From,
    NodeId To,
    PeerChannel Channel,
    ulong Session,
    long SentBytes,
    ulong SeenSession,
    long SeenBytes,
    UnixMs DueNow,
    UnixMs WallNow,
    bool IsStorageFull)
{
    /// <summary>The cluster's level as the sender knows it: nothing in the batch needs a higher one.</summary>
    public FeatureLevel Level { get; init; }

    public const byte Version = 1;

    public const int Bytes = 1 + 1 + 2 + 2 + 8 + 8 + 8 + 8 + 8 + 8 + 1 + 2;

    /// <summary>The size of the checksum at the end of a batch.</summary>
    public const int TrailerBytes = 4;

    /// <summary>Appends exactly <see cref="Bytes"/> bytes.</summary>
    public void Write(ByteWriter writer)
    {
        writer.U8(Version);
        writer.U8((byte)Channel);
        writer.U16((ushort)From.Value);
        writer.U16((ushort)To.Value);
        writer.U64(Session);
        writer.I64(SentBytes);
        writer.U64(SeenSession);
        writer.I64(SeenBytes);
        writer.I64(DueNow.Value);
        writer.I64(WallNow.Value);
        writer.Bool(IsStorageFull);
        writer.U16(Level.Value);
    }

    /// <summary>Verifies the checksum of a batch and reads its header.</summary>
    /// <returns><see cref="ErrorCode.None"/>, <see cref="ErrorCode.UnsupportedFormat"/> for a newer version,
    /// or <see cref="ErrorCode.MalformedFormat"/>.</returns>
    public static ErrorCode TryRead(ReadOnlySpan<byte> batch, out PeerBatchHeader header)
    {
        header = default;
        if (batch.Length < Bytes + TrailerBytes)
        {
            return ErrorCode.MalformedFormat;
        }

        var body = batch[..^TrailerBytes];
        var trailer = new ByteReader(batch[^TrailerBytes..]);
        if (trailer.U32() != Crc32C.Of(body))
        {
            return ErrorCode.MalformedFormat;
        }

        var reader = new ByteReader(body);
        if (reader.U8() != Version)
        {
            return ErrorCode.UnsupportedFormat;
        }

        header = ReadFields(ref reader);
        var isKnownChannel = header.Channel is PeerChannel.Control or PeerChannel.Data;
        return reader.Failed || !isKnownChannel ? ErrorCode.MalformedFormat : ErrorCode.None;
    }

    private static PeerBatchHeader ReadFields(ref ByteReader reader)
    {
        var channel = (PeerChannel)reader.U8();
        var from = new NodeId(reader.U16());
        var to = new NodeId(reader.U16());
        var session = reader.U64();
        var sent = reader.I64();
        var seenSession = reader.U64();
        var seen = reader.I64();
        var dueNow = new UnixMs(reader.I64());
        var wallNow = new UnixMs(reader.I64());
        return new PeerBatchHeader(from, to, channel, session, sent, seenSession, seen, dueNow, wallNow, reader.Bool())
        {
            Level = new FeatureLevel(reader.U16()),
        };
    }
}
