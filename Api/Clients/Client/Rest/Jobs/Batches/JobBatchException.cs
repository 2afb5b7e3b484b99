namespace TimeMachine.Client;

/// <summary>Some jobs of a batch were not created. <see cref="TimeMachineException.Error"/> is the first error, but its
/// <see cref="RequestError.MayHaveTakenEffect"/> is true if any job was or may have been created.</summary>
public sealed class JobBatchException : TimeMachineException
{
    internal JobBatchException(IReadOnlyList<BatchResult> results)
        : base(FirstOf(results) with { MayHaveTakenEffect = HasEffect(results) }, MessageOf(results)) =>
        Results = results;

    /// <summary>One result for each job, in order.</summary>
    public IReadOnlyList<BatchResult> Results { get; }

    private static RequestError FirstOf(IReadOnlyList<BatchResult> results) =>
        results.First(static result => result.Error is not null).Error!;

    private static bool HasEffect(IReadOnlyList<BatchResult> results) =>
        results.Any(static result => result.Error?.MayHaveTakenEffect ?? true);

    private static string MessageOf(IReadOnlyList<BatchResult> results) =>
        $"{results.Count(static result => result.Error is not null)} of {results.Count} jobs have failed. "
        + $"The first error: {FirstOf(results)}";
}

/// <summary>The result for one job of a batch. Exactly one of the two values is null.</summary>
/// <param name="Job">The stored job.</param>
/// <param name="Error">Why it has failed.</param>
public sealed record BatchResult(JobChange? Job, RequestError? Error)
{
    /// <summary>False if the job was not sent, because an earlier request had failed, or because a job of a long
    /// batch could not be built.</summary>
    public bool IsSent { get; init; } = true;
}
