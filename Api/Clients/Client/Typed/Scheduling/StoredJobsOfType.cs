namespace TimeMachine.Client;

/// <summary>Returns the stored jobs of the type that it visits.</summary>
internal sealed class StoredJobsOfType(TimeMachineClient client) : IJobTypeVisitor<IStoredJobs>
{
    IStoredJobs IJobTypeVisitor<IStoredJobs>.Visit<T>(JobType<T> type) => new StoredJobs<T>(client, type);
}
