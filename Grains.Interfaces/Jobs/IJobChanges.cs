namespace TimeMachine.Grains.Interfaces;

/// <summary>Performs any change of a single job. A node's <see cref="IJobCalls"/> implements this interface too, so
/// that code in the node's process avoids the cost of a grain call.</summary>
public interface IJobChanges
{
    /// <summary>Has the same effect and reply as the corresponding method of <see cref="IJobsGrain"/>.</summary>
    public Task<JobReply> ChangeAsync(CollectionName name, JobCall change);

    /// <summary>Starts several calls together. Each has the effect and the reply that it would have alone.</summary>
    /// <returns>One task for each call, in order.</returns>
    public IReadOnlyList<Task<JobReply>> BeginEach(CollectionName name, IReadOnlyList<JobCall> calls) =>
        [.. calls.Select(async call => await ChangeAsync(name, call))];
}
