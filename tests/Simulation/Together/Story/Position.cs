namespace TimeMachine.Simulation.Together;

/// <summary>A job's position in its lane, as far as its client knows it.</summary>
/// <param name="TriggerTimeMs">The trigger time that the response has named.</param>
/// <param name="Request">The client's number of the request that wrote the job.</param>
internal sealed record Position(long TriggerTimeMs, int Request)
{
    /// <summary>Its turn in a batch; null if the job came alone, or a part of its batch had to be repeated.</summary>
    public int? Item { get; init; }

    /// <summary>The delay, if the request named a relative time.</summary>
    public long? DelayMs { get; init; }

    /// <summary>For a job of a bulk replay: the fence of the attempt that delivered it.</summary>
    public long? OldFence { get; init; }

    /// <summary>Whether a bulk move has changed the trigger time since the request.</summary>
    public bool IsShifted { get; private init; }

    /// <summary>Returns whether this job must begin first. For some pairs, neither must.</summary>
    public bool Precedes(Position other)
    {
        if (StaysAheadOf(other) || other.StaysAheadOf(this))
        {
            return IsWrittenBefore(other);
        }

        return TriggerTimeMs < other.TriggerTimeMs || (TriggerTimeMs == other.TriggerTimeMs && IsWrittenBefore(other));
    }

    /// <summary>Returns the position after the job has left its lane, or has been shifted. A later write may then have
    /// counted its delay from an earlier time.</summary>
    public Position At(long triggerTimeMs) => this with
    {
        TriggerTimeMs = triggerTimeMs,
        DelayMs = null,
        IsShifted = IsShifted || triggerTimeMs != TriggerTimeMs,
    };

    /// <summary>A job of a bulk replay counts as written when it last ran.</summary>
    private bool IsWrittenBefore(Position other) => Request == other.Request
        ? Item < other.Item || OldFence < other.OldFence
        : Request < other.Request && other.OldFence is null;

    /// <summary>A later write with the same or a longer delay comes later, whatever the clocks do. So does a later job
    /// of one bulk replay.</summary>
    private bool StaysAheadOf(Position other) =>
        IsWrittenBefore(other) && (DelayMs <= other.DelayMs || IsReplayedWith(other));

    private bool IsReplayedWith(Position other) =>
        Request == other.Request && OldFence is not null && !IsShifted && !other.IsShifted;
}
