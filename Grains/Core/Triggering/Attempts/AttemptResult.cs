using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The result of an attempt, as the sender reports it.</summary>
/// <param name="Verdict">The consequence for the job and its route.</param>
/// <param name="Error">The cause of a failure; <see cref="AttemptError.None"/> if the job was accepted.</param>
/// <param name="DurationMs">The time since the write, in ms; without a write, since the start of the attempt.</param>
public readonly record struct AttemptResult(AttemptVerdict Verdict, AttemptError Error, int DurationMs)
{
    /// <summary>The status code of the response, for the job's history; 0 if there was no response.</summary>
    public ushort HttpStatus { get; init; }

    /// <summary>The delay that the recipient requested, in ms; 0 for none.</summary>
    public long RetryAfterMs { get; init; }

    /// <summary>Whether it is certain that no byte of the request was written.</summary>
    public bool WroteNothing { get; init; }

    /// <summary>Whether the response is still arriving. The attempt then keeps its slots until
    /// <see cref="TriggerEngine.OnAttemptClosed"/>.</summary>
    public bool IsResponseOpen { get; init; }

    /// <summary>The start of a failed response, if the route keeps responses; otherwise null.</summary>
    public string? Message { get; init; }

    /// <inheritdoc cref="AttemptRecord.TraceId"/>
    public UInt128 TraceId { get; init; }

    /// <summary>The recipient accepted the job.</summary>
    public static AttemptResult Done(ushort status, int durationMs) =>
        new(AttemptVerdict.Done, AttemptError.None, durationMs) { HttpStatus = status };

    /// <summary>The recipient responded with a refusal.</summary>
    public static AttemptResult Refused(
        AttemptVerdict verdict, ushort status, int durationMs, long retryAfterMs = 0) =>
        new(verdict, AttemptError.Status, durationMs) { HttpStatus = status, RetryAfterMs = retryAfterMs };

    /// <summary>No byte was written: the recipient could not be reached.</summary>
    public static AttemptResult NotConnected(int durationMs, AttemptError error = AttemptError.Connect) =>
        new(AttemptVerdict.HoldRoute, error, durationMs) { WroteNothing = true };

    /// <summary>No byte was written: an idle connection turned out to be closed.</summary>
    public static AttemptResult NotSent(int durationMs) =>
        new(AttemptVerdict.NotSent, AttemptError.ConnectClosed, durationMs) { WroteNothing = true };

    /// <summary>At least part of the request was written, and no response arrived.</summary>
    public static AttemptResult Lost(AttemptError error, int durationMs) =>
        new(AttemptVerdict.Unknown, error, durationMs);
}
