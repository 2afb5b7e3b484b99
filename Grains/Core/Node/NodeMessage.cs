using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Node;

/// <summary>The kinds of messages between nodes outside Raft. Numbers are stable and append-only.</summary>
public enum NodeMessageKind : byte
{
    /// <summary>A node asks the system group's leader to confirm its route table and to permit slots.</summary>
    PermitRequest = 1,

    /// <summary>The response to a permit request.</summary>
    PermitResponse = 2,

    /// <summary>A deposed leader hands outcomes to the new one: an encoded command batch.</summary>
    ForwardOutcomes = 3,

    /// <summary>The system group's leader asks the leaders of vnodes to fence a route: an encoded RouteFence.</summary>
    FenceRequest = 4,

    /// <summary>One vnode's response, with its count of the route's unfinished jobs: an encoded RouteFence.</summary>
    FenceResponse = 5,

    /// <summary>The usage of databases in the vnodes that the sender leads; see DatabaseUsage.</summary>
    DatabaseUsage = 6,

    /// <summary>A deposed leader lists inherited claims whose attempts it still runs; see OpenAttempts.</summary>
    OpenAttempts = 7,

    /// <summary>A question for the usage of one database, or its answer; see UsageCheck.</summary>
    UsageCheck = 8,

    /// <summary>A node with polls watches a route, or grants free slots; see PullDemand.</summary>
    PullDemand = 9,

    /// <summary>A node announces the due jobs of a route, or hands them over; see PullSupply.</summary>
    PullSupply = 10,

    /// <summary>A node lists the nodes whose messages reach it; see ContactList.</summary>
    Contacts = 11,

    /// <summary>A replica asks a voter of its group for its content hashes. It has no body.</summary>
    HashRequest = 12,

    /// <summary>The voter's hashes; see ContentMarks.</summary>
    HashResponse = 13,

    /// <summary>A node lists the bulk operations that all vnodes must still keep; see LongOperations.</summary>
    LongOperations = 14,
}

/// <summary>A message between nodes outside Raft. It may be lost or duplicated. For permits, <paramref name="Group"/>
/// is the system group. <paramref name="Replica"/> is none unless the message concerns a replica.</summary>
public readonly record struct NodeMessage(
    NodeMessageKind Kind, NodeId From, GroupId Group, ReplicaId Replica, ReadOnlyMemory<byte> Body)
{
    /// <summary>The cluster's level as the sender knows it.</summary>
    public FeatureLevel Level { get; init; }

    public const byte Version = 1;

    /// <summary>Encodes the message. The writer serves as a buffer.</summary>
    public byte[] Encode(ByteWriter writer)
    {
        writer.Clear();
        writer.U8(Version);
        writer.U8((byte)Kind);
        writer.U16(Level.Value);
        writer.U16((ushort)From.Value);
        writer.VarInt(Group.Value);
        writer.U64(Replica.Value);
        writer.Bytes(Body.Span);
        return writer.Written.ToArray();
    }

    /// <summary>Decodes a message. The level is set even if the kind is unknown.</summary>
    /// <returns><see cref="ErrorCode.None"/>, <see cref="ErrorCode.UnsupportedFormat"/> or
    /// <see cref="ErrorCode.MalformedFormat"/>.</returns>
    public static ErrorCode TryDecode(ReadOnlyMemory<byte> bytes, out NodeMessage message)
    {
        message = default;
        var reader = new ByteReader(bytes.Span);
        if (reader.U8() != Version)
        {
            return reader.Failed ? ErrorCode.MalformedFormat : ErrorCode.UnsupportedFormat;
        }

        var kind = (NodeMessageKind)reader.U8();
        var level = new FeatureLevel(reader.U16());
        var from = new NodeId(reader.U16());
        var group = new GroupId(reader.VarInt());
        var replica = new ReplicaId(reader.U64());
        var length = reader.VarInt();
        var start = reader.Position;
        reader.Raw(length);
        if (!reader.AtEnd)
        {
            return ErrorCode.MalformedFormat;
        }

        message = new NodeMessage(kind, from, group, replica, bytes.Slice(start, length)) { Level = level };
        var isKnown = kind is >= NodeMessageKind.PermitRequest and <= NodeMessageKind.LongOperations;
        return isKnown ? ErrorCode.None : ErrorCode.MalformedFormat;
    }
}
