using TimeMachine.Client;

namespace Recipient;

internal sealed record Reminder(int Cart, string Customer);

internal sealed class ReminderHandler : JobHandler<Reminder>
{
    public override Task<JobOutcome> HandleAsync(
        Reminder job, AttemptContext context, CancellationToken cancellationToken)
    {
        Console.WriteLine($"remind {job.Customer} of cart {job.Cart}");
        return Task.FromResult(JobOutcome.Done);
    }
}
