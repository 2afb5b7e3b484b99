using System.Buffers.Binary;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Log;

/// <summary>The first 64 bytes of a segment. Each batch header repeats what recovery needs of it.</summary>
internal readonly record struct SegmentHeader
{
    private const int EpochAt = 16;
    private const int CrcAt = 60;

    private static ReadOnlySpan<byte> Magic => "TMNLSEG"u8;

    public byte Version { get; init; }

    public ulong LogId { get; init; }

    /// <summary>Increases with each new segment and is never reused.</summary>
    public uint Epoch { get; init; }

    public int Slot { get; init; }

    public int SegmentBytes { get; init; }

    /// <summary>The end of the previous segment; epoch 0 for none.</summary>
    public LogPosition Previous { get; init; }

    public void Write(Span<byte> bytes)
    {
        bytes[..LogFormat.SegmentHeaderBytes].Clear();
        bytes[0] = Version;
        Magic.CopyTo(bytes[1..]);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], LogId);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[EpochAt..], Epoch);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[20..], Slot);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[24..], SegmentBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[28..], Previous.Epoch);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[32..], Previous.Offset);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[CrcAt..], Crc32C.Of(bytes[..CrcAt], Epoch));
    }

    /// <summary>Returns false if the header is incomplete, missing or corrupt.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SegmentHeader header)
    {
        header = default;
        if (bytes.Length < LogFormat.SegmentHeaderBytes || !bytes[1..8].SequenceEqual(Magic))
        {
            return false;
        }

        var epoch = BinaryPrimitives.ReadUInt32LittleEndian(bytes[EpochAt..]);
        if (Crc32C.Of(bytes[..CrcAt], epoch) != BinaryPrimitives.ReadUInt32LittleEndian(bytes[CrcAt..]))
        {
            return false;
        }

        header = new SegmentHeader
        {
            Version = bytes[0],
            LogId = BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
            Epoch = epoch,
            Slot = BinaryPrimitives.ReadInt32LittleEndian(bytes[20..]),
            SegmentBytes = BinaryPrimitives.ReadInt32LittleEndian(bytes[24..]),
            Previous = new LogPosition(
                BinaryPrimitives.ReadUInt32LittleEndian(bytes[28..]),
                BinaryPrimitives.ReadInt32LittleEndian(bytes[32..])),
        };
        return true;
    }
}
