using System.Buffers.Binary;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Log;

/// <summary>The trailer of a batch. It lists the length and group of each record in 8 bytes, so that a corrupt record
/// header loses only that record.</summary>
internal readonly ref struct BatchDirectory(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public int PayloadLength(int record) =>
        BinaryPrimitives.ReadInt32LittleEndian(_bytes[(record * LogFormat.DirectoryEntryBytes)..]);

    public GroupId Group(int record) =>
        new(BinaryPrimitives.ReadInt32LittleEndian(_bytes[((record * LogFormat.DirectoryEntryBytes) + 4)..]));

    public static long BytesFor(int recordCount) =>
        ((long)recordCount * LogFormat.DirectoryEntryBytes) + LogFormat.DirectoryTailBytes;

    public static void WriteEntry(Span<byte> directory, int record, int payloadLength, GroupId group)
    {
        var entry = directory[(record * LogFormat.DirectoryEntryBytes)..];
        BinaryPrimitives.WriteInt32LittleEndian(entry, payloadLength);
        BinaryPrimitives.WriteInt32LittleEndian(entry[4..], group.Value);
    }

    public static void WriteTail(Span<byte> directory, int recordCount, uint epoch)
    {
        var tailAt = recordCount * LogFormat.DirectoryEntryBytes;
        BinaryPrimitives.WriteInt32LittleEndian(directory[tailAt..], recordCount);
        var crc = Crc32C.Of(directory[..(tailAt + 4)], epoch);
        BinaryPrimitives.WriteUInt32LittleEndian(directory[(tailAt + 4)..], crc);
    }

    /// <summary>Reads the directory at the start of <paramref name="bytes"/>. Returns false if it is corrupt.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, int recordCount, uint epoch, out BatchDirectory directory)
    {
        directory = default;
        if (recordCount < 0 || bytes.Length < BytesFor(recordCount))
        {
            return false;
        }

        var tailAt = recordCount * LogFormat.DirectoryEntryBytes;
        var isCount = BinaryPrimitives.ReadInt32LittleEndian(bytes[tailAt..]) == recordCount;
        var crc = BinaryPrimitives.ReadUInt32LittleEndian(bytes[(tailAt + 4)..]);
        if (!isCount || Crc32C.Of(bytes[..(tailAt + 4)], epoch) != crc)
        {
            return false;
        }

        directory = new BatchDirectory(bytes[..tailAt]);
        return true;
    }
}
