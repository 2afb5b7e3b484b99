using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Local;

namespace Aspire.Hosting.TimeMachine;

/// <summary>A node is healthy once it serves every kind of request. Otherwise the dashboard shows its response.
/// </summary>
internal sealed class NodeHealthCheck(TimeMachineResource node) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var url = await node.Urls.GetValueAsync(cancellationToken).ConfigureAwait(false);
        var key = await node.ApiKey.GetValueAsync(cancellationToken).ConfigureAwait(false);
        var problem = await new NodeAccess(url!, key!).FindProblemAsync(cancellationToken).ConfigureAwait(false);
        return problem is null ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy(problem);
    }
}
