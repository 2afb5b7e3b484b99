using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>A leader's record of a job that a worker holds. It exists in one term only.</summary>
internal sealed class Lease
{
    public required GroupId Group { get; init; }

    public required Term Term { get; init; }

    public required JobKey Key { get; init; }

    public required LeaseId Id { get; init; }

    public required DeliveryMode Mode { get; init; }

    public required UnixMs Due { get; init; }

    /// <summary>When the route has opened, if the job was due before that; otherwise 0.</summary>
    public UnixMs OpenedAt { get; init; }

    /// <summary>The time from which the attempt's lateness counts.</summary>
    public UnixMs LateFrom => OpenedAt > Due ? OpenedAt : Due;

    public required AttemptTerms Terms { get; init; }

    /// <summary>The job's <see cref="JobRow.LapseCount"/> before this attempt.</summary>
    public int LapseCount { get; init; }

    /// <summary>The job's progress before this attempt.</summary>
    public string? EarlierProgress { get; init; }

    /// <inheritdoc cref="ClaimRecord.IsOvertaking"/>
    public bool IsOvertaking { get; set; }

    /// <summary>When the receipt came, or else when the job left for its worker. A later leader knows only the time
    /// of the claim.</summary>
    public required UnixMs SentAt { get; set; }

    /// <summary><see cref="SentAt"/> on the monotonic clock; null if this node has not applied the claim
    /// itself.</summary>
    public MonoMs? BegunAt { get; set; }

    /// <summary>When the lease lapses.</summary>
    public required MonoMs Deadline { get; set; }

    /// <summary>The first reading of <see cref="ProcessReading.RunMs"/> since the last renewal; null before it.
    /// </summary>
    public long? RenewedAtRunMs { get; set; }

    /// <summary>The node of the worker's poll, and when the job left for it; null if this leader has not sent it.
    /// </summary>
    public (NodeId Node, MonoMs At)? HandedTo { get; set; }

    /// <summary>Whether the worker has called this leader about the job.</summary>
    public bool IsAtWorker { get; set; }

    /// <summary>Whether the start of the attempt will be recorded with the worker's receipt.</summary>
    public bool BeginsWithReceipt { get; set; }

    /// <summary>Counts the receipts that wait for their commit. The lease does not lapse meanwhile.</summary>
    public int OpenReceiptCount { get; set; }

    /// <summary>Whether its lapse is proposed. It cannot be renewed any more.</summary>
    public bool IsLapsing { get; set; }

    /// <summary>Whether it counts against its route's concurrency.</summary>
    public bool HoldsSlot { get; set; }

    public bool IsOver { get; set; }

    /// <summary>Moves the deadline, but never to an earlier time.</summary>
    public void KeepUntil(MonoMs time) => Deadline = time > Deadline ? time : Deadline;

    /// <summary>Returns how long the attempt has lasted. Only without <see cref="BegunAt"/> can a step of the clocks
    /// distort it.</summary>
    public int DurationMsAt(MonoMs now, UnixMs time) =>
        (int)Math.Clamp(BegunAt is { } begunAt ? now - begunAt : time - SentAt, 0, int.MaxValue);
}
