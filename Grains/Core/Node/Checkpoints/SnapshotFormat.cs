namespace TimeMachine.Core.Node;

/// <summary>The constants of the snapshot format: see docs/formats/snapshot.md.</summary>
internal static class SnapshotFormat
{
    public const byte Version = 1;

    /// <summary>The tag before each row.</summary>
    public const byte Row = 1;

    /// <summary>The tag after the last row, before the checksum.</summary>
    public const byte End = 0;

    public const int ChecksumBytes = 4;

    public const int KeyBytesMax = 64 * 1024;

    /// <summary>Only a meta row can be this large: it lists the routes and databases of a vnode, and in old data
    /// each minute of its retention.</summary>
    public const int ValueBytesMax = 512 * 1024 * 1024;
}
