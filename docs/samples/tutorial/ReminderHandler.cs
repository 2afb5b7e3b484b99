using TimeMachine.AspNetCore;

namespace Recipient;

internal sealed record Reminder(int Cart, string Customer);

internal sealed class ReminderHandler : IJobHandler<Reminder>
{
    public Task<JobResult> HandleAsync(Reminder job, WebhookContext context, CancellationToken cancellationToken)
    {
        Console.WriteLine($"remind {job.Customer} of cart {job.Cart}");
        return Task.FromResult(JobResult.Done);
    }
}
