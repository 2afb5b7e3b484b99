using System.Diagnostics;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

[GenerateSerializer]
public sealed record Export(int PageCount);

public interface IExportGrain : IGrainWithIntegerKey, IGrainJobHandler<Export>;

public sealed class ExportGrain(Inbox inbox) : Grain, IExportGrain
{
    public Task<JobOutcome> HandleJobAsync(Export job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        inbox.Enqueue($"{attempt.Tags["tenant"]} {RequestContext.Get("tenant")} {Activity.Current?.TraceId}");
        return Task.FromResult(attempt.Number < job.PageCount
            ? JobOutcome.Postpone(TimeSpan.FromMinutes(1))
            : JobOutcome.Never.Because("no paper"));
    }
}
