namespace TimeMachine.Client;

/// <summary>A job of a batch that is ready to be sent.</summary>
/// <param name="Path">The path of its collection's batches.</param>
/// <param name="Spec">The job.</param>
/// <param name="Json">The job as it is sent.</param>
internal sealed record BatchJob(string Path, JobSpec Spec, string Json)
{
    /// <summary>Gets the job and its failure, and returns its final result. It is null if each failure is final.
    /// </summary>
    public Func<JobSpec, BatchResult, CancellationToken, Task<BatchResult>>? Mend { get; init; }
}
