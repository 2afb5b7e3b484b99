namespace TimeMachine.Core.Log;

/// <summary>The constants of the node log's format, version 1 (docs/formats/node-log.md).</summary>
public static class LogFormat
{
    /// <summary>The version that this program writes, and the newest that it reads.</summary>
    public const byte Version = 1;

    /// <summary>The alignment of batches. A synced batch never shares a disk block with a later one.</summary>
    public const int BlockBytes = 512;

    /// <summary>The size of a segment header, at offset 0. Batches start at <see cref="BlockBytes"/>.</summary>
    public const int SegmentHeaderBytes = 64;

    public const int BatchHeaderBytes = 64;

    /// <summary>The size of a record header. The payload follows, padded to 8 bytes.</summary>
    public const int RecordHeaderBytes = 56;

    /// <summary>The size of one record's item in the directory at the end of a batch.</summary>
    public const int DirectoryEntryBytes = 8;

    /// <summary>The size of the count and checksum that end a directory.</summary>
    public const int DirectoryTailBytes = 8;

    /// <summary>The maximum size of a batch without its records, including padding.</summary>
    public const int BatchOverheadBytes = BatchHeaderBytes + DirectoryTailBytes + BlockBytes;

    /// <summary>The maximum size of a record without its payload.</summary>
    public const int RecordOverheadBytes = RecordHeaderBytes + DirectoryEntryBytes + 8;

    /// <summary>The kind of entries that carry a configuration. The log must keep the last of them.</summary>
    public const byte ConfigurationEntryKind = 3;

    /// <summary>The maximum size of a GroupStart record's configuration. It must fit in the smallest segment.</summary>
    public const int ConfigurationBytesMax = 4 * 1024;

    public static int RoundToBlock(int bytes) => (bytes + BlockBytes - 1) & ~(BlockBytes - 1);

    public static int RoundToEight(int bytes) => (bytes + 7) & ~7;
}
