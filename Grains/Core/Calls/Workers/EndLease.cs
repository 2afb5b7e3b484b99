using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>What a worker reports about a job. Numbers are stable and append-only.</summary>
public enum WorkResult : byte
{
    Done = 1,

    /// <summary>The attempt failed, and another may succeed.</summary>
    Retry = 2,

    /// <summary>The attempt failed, and no other will succeed.</summary>
    Dead = 3,

    /// <summary>The worker has not begun the job.</summary>
    Release = 4,
}

/// <summary>Reports the result of a leased job. The result has the job's new state.</summary>
public sealed record EndLease : LeaseCall
{
    public required WorkResult Result { get; init; }

    /// <summary>The delay before a retry, in ms; null for the route's backoff.</summary>
    public int? DelayMs { get; init; }

    /// <inheritdoc cref="AttemptRecord.Message"/>
    public string? Message { get; init; }

    internal static EndLease Read(ref ByteReader reader) => new()
    {
        Key = reader.Key(),
        Lease = LeaseId.Read(ref reader),
        Result = (WorkResult)reader.Closed((byte)WorkResult.Done, (byte)WorkResult.Release),
        DelayMs = reader.Bool() ? reader.VarInt() : null,
        Message = reader.Message(),
    };

    internal override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        writer.U8((byte)Result);
        writer.Bool(DelayMs is not null);
        if (DelayMs is { } delayMs)
        {
            writer.VarInt(delayMs);
        }

        writer.Message(Message);
    }
}
