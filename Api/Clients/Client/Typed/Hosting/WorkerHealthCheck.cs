using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Client;

/// <summary>Checks all workers of an application, as <see cref="JobWorker.CheckHealthAsync"/> checks one. Register it
/// with <c>AddHealthChecks().AddCheck&lt;WorkerHealthCheck&gt;("workers")</c>.</summary>
/// <remarks>It also fails once the cluster has refused the application's declarations, and while a removed job type
/// still has due jobs. It is degraded while a worker's route has dead or unknown jobs.</remarks>
/// <param name="services">The application's hosted services.</param>
public sealed class WorkerHealthCheck(IEnumerable<IHostedService> services) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // A host that ignores the failures of background services goes on after a refusal.
        if (services.OfType<DeclarationService>().FirstOrDefault()?.Refusal is { } refusal)
        {
            var status = context?.Registration?.FailureStatus ?? HealthStatus.Unhealthy;
            return Task.FromResult(new HealthCheckResult(status, refusal.Message));
        }

        var problems = services.OfType<WorkerService>().SelectMany(static worker => worker.FindProblems())
            .Concat(services.OfType<StrandedJobs>().SelectMany(static stranded => stranded.Problems))
            .Concat(services.OfType<DeadJobs>().SelectMany(static dead => dead.FindProblems()));
        return Task.FromResult(WorkerHealth.ResultOf(problems, context));
    }
}
