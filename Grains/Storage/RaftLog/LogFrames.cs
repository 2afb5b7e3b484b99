using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Log;

namespace TimeMachine.Storage.RaftLog;

/// <summary>A segment's header. <paramref name="Slot"/> is the slot in which it was written, and
/// <paramref name="PreviousEnd"/> the byte offset at which the previous segment ends.</summary>
internal readonly record struct SegmentFrame(
    ulong LogId, uint Epoch, int Slot, int SegmentBytes, uint PreviousEpoch, int PreviousEnd);

/// <summary>A batch's header. <paramref name="Slot"/> is the slot in which it was written. <paramref name="Bytes"/>
/// covers header, records and directory. Segments older than <paramref name="OldestEpoch"/> are free.</summary>
internal readonly record struct BatchFrame(
    ulong LogId, uint Epoch, int Slot, long Number, int Bytes, int RecordCount, uint OldestEpoch);

/// <summary>A record's header. The payload's length is in bytes.</summary>
internal readonly record struct RecordFrame(int Group, int PayloadLength, uint PayloadCrc);

/// <summary>Decodes a node's log from docs/formats/node-log.md alone, independently of the code that writes it, so that
/// the inspector does not share the writer's bugs.</summary>
internal static class LogFrames
{
    private const int HeaderBytes = 64;
    private const int CrcAt = 60;

    /// <summary>Reads a segment's header; null if it is missing or invalid.</summary>
    public static SegmentFrame? SegmentAt(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes || bytes[0] != LogFormat.Version || !bytes[1..8].SequenceEqual("TMNLSEG"u8))
        {
            return null;
        }

        var epoch = U32(bytes, 16);
        return U32(bytes, CrcAt) != Crc32C.Of(bytes[..CrcAt], epoch)
            ? null
            : new SegmentFrame(
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
                epoch,
                I32(bytes, 20),
                I32(bytes, 24),
                U32(bytes, 28),
                I32(bytes, 32));
    }

    /// <summary>Reads a batch's header; null if it is missing or invalid, or if the batch is truncated.</summary>
    public static BatchFrame? BatchAt(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes || bytes[0] != LogFormat.Version || !bytes[1..4].SequenceEqual("TMB"u8))
        {
            return null;
        }

        var epoch = U32(bytes, 4);
        if (U32(bytes, CrcAt) != Crc32C.Of(bytes[..CrcAt], epoch))
        {
            return null;
        }

        var batch = new BatchFrame(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
            epoch,
            I32(bytes, 24),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]),
            I32(bytes, 28),
            I32(bytes, 32),
            U32(bytes, 52));
        var least = HeaderBytes + DirectoryBytes(batch.RecordCount);
        return batch.RecordCount >= 0 && batch.Bytes >= least && batch.Bytes <= bytes.Length ? batch : null;
    }

    /// <summary>Reads a record's header; null if it is invalid, or if the payload is truncated.</summary>
    public static RecordFrame? RecordAt(ReadOnlySpan<byte> bytes, uint epoch)
    {
        if (bytes.Length < LogFormat.RecordHeaderBytes
            || U32(bytes, 0) != Crc32C.Of(bytes[4..LogFormat.RecordHeaderBytes], epoch))
        {
            return null;
        }

        var record = new RecordFrame(I32(bytes, 16), I32(bytes, 8), U32(bytes, 4));
        var room = bytes.Length - LogFormat.RecordHeaderBytes;
        return record.PayloadLength >= 0 && record.PayloadLength <= room ? record : null;
    }

    public static bool IsDirectory(ReadOnlySpan<byte> bytes, int recordCount, uint epoch)
    {
        var entries = recordCount * LogFormat.DirectoryEntryBytes;
        return I32(bytes, entries) == recordCount
            && U32(bytes, entries + 4) == Crc32C.Of(bytes[..(entries + 4)], epoch);
    }

    public static (int PayloadLength, int Group) DirectoryEntry(ReadOnlySpan<byte> directory, int record) =>
        (I32(directory, record * LogFormat.DirectoryEntryBytes),
            I32(directory, (record * LogFormat.DirectoryEntryBytes) + 4));

    public static long DirectoryBytes(int recordCount) =>
        ((long)recordCount * LogFormat.DirectoryEntryBytes) + LogFormat.DirectoryTailBytes;

    private static uint U32(ReadOnlySpan<byte> bytes, int at) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes[at..]);

    private static int I32(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadInt32LittleEndian(bytes[at..]);
}
