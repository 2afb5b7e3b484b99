using TimeMachine.Client;

namespace Shop;

/// <summary>Writes an invoice, and schedules the next one.</summary>
public sealed class RenewalHandler(IJobScheduler jobs, BillingCalendar calendar, List<Invoice> invoices)
{
    public async Task HandleAsync(Renewal job, AttemptContext context, CancellationToken cancellationToken)
    {
        var next = job with { Month = job.Month + 1 };
        await jobs.ScheduleAsync(
            next, at: calendar.DateOf(next, context.TriggerTime), $"{job.Customer}-{next.Month}", cancellationToken);
        lock (invoices)
        {
            invoices.Add(new Invoice(job.Customer, context.TriggerTime));
        }
    }
}

public sealed record Renewal(string Customer, DateTimeOffset Start, int Month);

public sealed record Invoice(string Customer, DateTimeOffset Date);
