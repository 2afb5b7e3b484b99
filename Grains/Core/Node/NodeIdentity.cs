using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Node;

/// <summary>The identity of a node's disk, generated once per disk. Format: docs/formats/identity.md.</summary>
/// <param name="Tag">Random and not 0. It is the log's id and the upper half of this disk's replica ids.</param>
/// <param name="IsFormed">Whether the first replicas are created and synced. The disk then never forms a cluster
/// again.</param>
/// <param name="LogEpoch">An epoch in which a log batch was synced, usually the newest; 0 for none. A log with only
/// older epochs is not the one that this disk had.</param>
public sealed record NodeIdentity(uint Tag, bool IsFormed, uint LogEpoch = 0)
{
    private const uint Magic = 0x44494D54;
    private const byte Version = 2;

    /// <summary>Returns the replica id that combines this disk's tag with a serial number.</summary>
    public ReplicaId Replica(uint serial) => new(((ulong)Tag << 32) | serial);

    /// <summary>Whether a replica id has this disk's tag. The data of other replicas is not on this disk.</summary>
    public bool Owns(ReplicaId replica) => (uint)(replica.Value >> 32) == Tag;

    /// <summary>Encodes the identity in the current format version, with a checksum.</summary>
    public byte[] Encode()
    {
        var writer = new ByteWriter(16);
        writer.U32(Magic);
        writer.U8(Version);
        writer.U32(Tag);
        writer.Bool(IsFormed);
        writer.U32(LogEpoch);
        writer.U32(Crc32C.Of(writer.Written));
        return writer.Written.ToArray();
    }

    /// <summary>Decodes an identity. Returns null if the bytes are damaged or of a newer version.</summary>
    public static NodeIdentity? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var isMagic = reader.U32() == Magic;
        var version = reader.U8();
        var (tag, isFormed) = (reader.U32(), reader.Bool());

        // Version 1 has no epoch. A disk that was formed has synced at least one batch.
        var logEpoch = version == 1 ? Convert.ToUInt32(isFormed) : reader.U32();
        var covered = reader.Position;
        var crc = reader.U32();
        var isWhole = isMagic && version is 1 or Version
            && reader.AtEnd && tag != 0;
        return isWhole && crc == Crc32C.Of(bytes[..covered]) ? new NodeIdentity(tag, isFormed, logEpoch) : null;
    }
}
