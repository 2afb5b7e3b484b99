namespace TimeMachine.Core.Jobs;

/// <summary>An attempt in a job's history. Numbers begin at 1. <c>At</c> is the time of the request, or else of the
/// claim. The status is 0 if there was no response.</summary>
public readonly record struct AttemptRecord(
    int Number, UnixMs At, ushort HttpStatus, AttemptError Error, int DurationMs)
{
    /// <summary>The number under which a debounced version shows the last failure of an earlier one.</summary>
    public const int InheritedNumber = 0;

    /// <summary>The longest <see cref="Message"/>, in UTF-8 bytes.</summary>
    public const int MessageBytesMax = 1_024;

    /// <summary>The worker's description of the failure, or the start of the recipient's response; null for none. It
    /// is never empty.</summary>
    public string? Message { get; init; }

    /// <summary>The trace that the attempt belongs to; 0 for none.</summary>
    public UInt128 TraceId { get; init; }

    /// <summary>The worker's name and its account of an error; null for none.</summary>
    public AttemptDetails? Details { get; init; }

    /// <inheritdoc cref="AttemptDetails.ErrorType"/>
    public string? ErrorType => Details?.ErrorType;

    /// <summary>Returns the last attempt that has begun, without the texts of its error, which may quote the meta.
    /// </summary>
    /// <param name="attempts">A job's history. It may end with tries that wrote nothing, which have the next number.
    /// </param>
    /// <param name="attemptCount">The number of the job's attempts.</param>
    /// <returns>Null if the history has no such attempt.</returns>
    internal static AttemptRecord? LastOf(IReadOnlyList<AttemptRecord> attempts, int attemptCount)
    {
        for (var i = attempts.Count - 1; i >= 0 && attemptCount > 0; i--)
        {
            if (attempts[i].Number == attemptCount)
            {
                return attempts[i] with { Message = null, Details = AttemptDetails.Of(attempts[i].Details?.Worker) };
            }
        }

        return null;
    }

    /// <summary>Returns the total size of the messages and details, in UTF-8 bytes.</summary>
    internal static int MessageBytesOf(IReadOnlyList<AttemptRecord> attempts)
    {
        var bytes = 0;
        for (var i = 0; i < attempts.Count; i++)
        {
            bytes += System.Text.Encoding.UTF8.GetByteCount(attempts[i].Message ?? "");
            bytes += attempts[i].Details?.Bytes ?? 0;
        }

        return bytes;
    }
}
