using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Peers;

/// <summary>The longest recent waits for a node's disks, in ms. A wait is null while too few were measured.</summary>
/// <param name="LogMs">For a sync of the log.</param>
/// <param name="DataMs">For a read of the data disk.</param>
/// <param name="IsLogStalled">Whether a sync has been open for longer than the longest election timeout.</param>
internal readonly record struct DiskWaits(long? LogMs, long? DataMs, bool IsLogStalled)
{
    private const int Unknown = -1;

    public static DiskWaits Read(ref ByteReader reader) =>
        new(KnownOf(reader.VarI64()), KnownOf(reader.VarI64()), reader.Bool());

    public void Write(ByteWriter writer)
    {
        writer.VarI64(LogMs ?? Unknown);
        writer.VarI64(DataMs ?? Unknown);
        writer.Bool(IsLogStalled);
    }

    private static long? KnownOf(long ms) => ms < 0 ? null : ms;
}
