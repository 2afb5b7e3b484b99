using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.Legacy;

/// <summary>Writes a checkpoint of format 1 into an empty store, in today's format.</summary>
internal interface IOldState
{
    /// <summary>Converts the next old row, in key order.</summary>
    /// <exception cref="InvalidDataException">The row is malformed.</exception>
    public void Add(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> value);

    /// <summary>Writes the meta rows, and returns the applied index.</summary>
    /// <exception cref="InvalidDataException">The old rows do not match their checksum.</exception>
    public LogIndex Finish();

    /// <summary>Reads a store as a starting node would, and returns whether it holds the converted state.</summary>
    public bool IsEqualTo(IRowStore reopened);
}
