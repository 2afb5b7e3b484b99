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

    /// <summary>The worker has begun the job, and asks for another attempt. This is no failure.</summary>
    Postpone = 5,

    /// <summary>The worker cannot run the job, and has not begun it. This is no failure.</summary>
    Decline = 6,
}

/// <summary>Reports the result of a leased job. The result has the job's new state.</summary>
public sealed record EndLease : LeaseCall
{
    public required WorkResult Result { get; init; }

    /// <summary>The delay before the next attempt, in ms; null for the default.</summary>
    public int? DelayMs { get; init; }

    /// <inheritdoc cref="AttemptRecord.Message"/>
    public string? Message { get; init; }

    /// <inheritdoc cref="AttemptRecord.Details"/>
    public AttemptDetails? Details { get; init; }

    /// <summary>The worker's last progress; null to keep the stored one.</summary>
    public string? Progress { get; init; }

    /// <summary>The trace of the worker's span; 0 for that of the job.</summary>
    public UInt128 TraceId { get; init; }

    private bool HasDetails => Details is not null || Progress is not null || TraceId != 0;

    internal static EndLease Read(ref ByteReader reader) => new()
    {
        Key = reader.Key(),
        Lease = LeaseId.Read(ref reader),
        Result = (WorkResult)reader.Closed((byte)WorkResult.Done, (byte)WorkResult.Decline),
        DelayMs = reader.Bool() ? reader.VarInt() : null,
        Message = reader.Message(),
        Details = reader.Remaining > 0 ? AttemptDetails.Read(ref reader) : null,
        Progress = reader.Remaining > 0 ? reader.Progress() : null,
        TraceId = reader.Remaining > 0 ? reader.U128() : 0,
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
        if (HasDetails)
        {
            AttemptDetails.Write(writer, Details);
            writer.Progress(Progress);
        }

        if (TraceId != 0)
        {
            writer.U128(TraceId);
        }
    }
}
