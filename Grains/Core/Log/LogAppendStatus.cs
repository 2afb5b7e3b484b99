namespace TimeMachine.Core.Log;

/// <summary>The result of adding a record to the open batch.</summary>
public enum LogAppendStatus : byte
{
    /// <summary>The record was added. It is durable once the next sealed batch is synced.</summary>
    Appended = 1,

    /// <summary>The open batch is at its limit: seal it, then append again.</summary>
    BatchFull = 2,

    /// <summary>No prepared segment has room: seal, sync, prepare a slot, and retry. Retries fail as long as
    /// <see cref="NodeLog.IsFull"/> is true.</summary>
    NoSpace = 3,

    /// <summary>The payload alone is larger than <see cref="LogOptions.PayloadBytesMax"/>: split it.</summary>
    TooLarge = 4,
}
