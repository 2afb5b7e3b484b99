namespace TimeMachine.Clients.Tests.Workers;

/// <summary>The handler of the workers' guide.</summary>
internal sealed class CancelOrder : JobHandler<PaymentTimeout>
{
    public override async Task<JobOutcome> HandleAsync(
        PaymentTimeout job, AttemptContext context, CancellationToken token)
    {
        await Console.Out.WriteLineAsync($"order {job.Order} was not paid", token);
        return JobOutcome.Done;
    }
}
