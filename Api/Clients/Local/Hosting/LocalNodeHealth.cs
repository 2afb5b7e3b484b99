using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>The node is unhealthy if it cannot serve requests. It is degraded if it has a problem that a restart of the
/// application would not solve, such as a full disk, or due jobs without a handler.</summary>
internal sealed class LocalNodeHealth(NodeStatus status, LocalDirectory directory, StrandedJobs stranded) : IHealthCheck
{
    public const string Name = "time-machine-node";

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (status.Access is not { } node)
        {
            return HealthCheckResult.Unhealthy(status.Problem);
        }

        var (isReady, readiness) = await node.GetAsync("/readyz", cancellationToken).ConfigureAwait(false);
        if (!isReady)
        {
            return HealthCheckResult.Unhealthy(directory.DescribeShortage() + readiness);
        }

        var (hasHealth, health) = await node.GetAsync("/cluster/health", cancellationToken).ConfigureAwait(false);
        return hasHealth ? ResultOf(health) : HealthCheckResult.Unhealthy(health);
    }

    private HealthCheckResult ResultOf(string json)
    {
        using var health = JsonDocument.Parse(json);

        // A directory of tm dev asks for three copies, which a local node never gets.
        var problems = health.RootElement.GetProperty("problems").EnumerateArray()
            .Where(static problem => !problem.GetProperty("code").ValueEquals("too_few_nodes"))
            .Select(static problem => problem.GetProperty("message").GetString())
            .Concat(stranded.Problems.Select(static problem => $"Route {problem.Route}: {problem.Text}"))
            .ToList();

        // The node may not notice a full disk until its log needs to grow.
        var description = directory.DescribeShortage() + string.Join(' ', problems);
        if (description.Length == 0)
        {
            return HealthCheckResult.Healthy();
        }

        return health.RootElement.GetProperty("status").ValueEquals("red")
            ? HealthCheckResult.Unhealthy(description)
            : HealthCheckResult.Degraded(description);
    }
}
