using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Client;

/// <summary>Checks all workers of an application, as <see cref="JobWorker.CheckHealthAsync"/> checks one. Register it
/// with <c>AddHealthChecks().AddCheck&lt;WorkerHealthCheck&gt;("workers")</c>.</summary>
/// <remarks>It also fails while a job type that the application no longer has still has due jobs. It is
/// degraded while a worker's route has dead or unknown jobs.</remarks>
/// <param name="services">The application's hosted services.</param>
public sealed class WorkerHealthCheck(IEnumerable<IHostedService> services) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var problems = services.OfType<WorkerService>().SelectMany(static worker => worker.FindProblems())
            .Concat(services.OfType<StrandedJobs>().SelectMany(static stranded => stranded.Problems))
            .Concat(services.OfType<DeadJobs>().SelectMany(static dead => dead.FindProblems()));
        return Task.FromResult(WorkerHealth.ResultOf(problems, context));
    }
}
