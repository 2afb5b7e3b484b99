namespace TimeMachine.Core.Log;

/// <summary>The type of a disk operation.</summary>
public enum LogOperationKind : byte
{
    /// <summary>Create a slot's file at full size: fill it with zeros, then sync it and its directory entry.</summary>
    Prepare = 1,

    /// <summary>Write bytes into a prepared slot.</summary>
    Write = 2,
}

/// <summary>A disk operation that the caller must execute, in order. Slots are numbered from 0. The offset is in bytes,
/// and 0 for Prepare. The bytes are valid until the batch is reported synced.</summary>
public readonly record struct LogOperation(LogOperationKind Kind, int Slot, int Offset, ReadOnlyMemory<byte> Bytes);
