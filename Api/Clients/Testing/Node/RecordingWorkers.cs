using System.Collections.Immutable;
using System.Text;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Testing.Node;

/// <summary>Records the jobs that workers pull, and their reports. It sees workers in any language.</summary>
internal sealed class RecordingWorkers(IWorkersGrain grain, string database, DeliveryLog log, TimeProvider time)
    : IWorkersGrain
{
    public async Task<PullReply> PullAsync(string route, PullSpec pull, CancellationToken cancellationToken = default)
    {
        var reply = await grain.PullAsync(route, pull, cancellationToken).ConfigureAwait(true);
        foreach (var job in reply.Jobs)
        {
            log.Begin(job.Lease, DeliveryOf(route, job));
        }

        return reply;
    }

    public Task<LeasesReply> ExtendAsync(string route, ExtendSpec extend) => grain.ExtendAsync(route, extend);

    public async Task<LeasesReply> SettleAsync(string route, ImmutableArray<Settlement> jobs)
    {
        var reply = await grain.SettleAsync(route, jobs).ConfigureAwait(true);
        foreach (var (report, result) in jobs.Zip(reply.Results))
        {
            if (result.Status == LeaseState.Settled)
            {
                log.End(report.Lease, OutcomeOf(report.Outcome), report.Message);
            }
        }

        return reply;
    }

    private static WorkerOutcome OutcomeOf(WorkOutcome outcome) => outcome switch
    {
        WorkOutcome.Done => WorkerOutcome.Done,
        WorkOutcome.Retry => WorkerOutcome.Failed,
        WorkOutcome.Dead => WorkerOutcome.GivenUp,
        WorkOutcome.Postpone => WorkerOutcome.Postponed,
        WorkOutcome.Decline => WorkerOutcome.Declined,
        WorkOutcome.Release => WorkerOutcome.Released,
        _ => throw new ArgumentOutOfRangeException(nameof(outcome)),
    };

    private Delivery DeliveryOf(string route, LeasedJob job) => new()
    {
        Database = database,
        Collection = job.Collection,
        JobId = job.Id,
        Route = route,
        WebhookId = job.WebhookId,
        Attempt = job.Attempt,
        TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(job.TriggerTimeMs),
        SentAt = time.GetUtcNow(),
        Meta = Encoding.UTF8.GetString(job.Meta.Span),
    };
}
