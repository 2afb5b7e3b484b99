namespace TimeMachine.Clients.Tests.Typed;

internal sealed class InboxHandler<T>(Inbox inbox) : JobHandler<T>
{
    public override Task<JobOutcome> HandleAsync(T job, AttemptContext context, CancellationToken cancellationToken)
    {
        inbox.Enqueue(job);
        return Task.FromResult(JobOutcome.Done);
    }
}
