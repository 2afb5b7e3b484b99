using TimeMachine.Api;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Hosting;

/// <summary>A node is ready if it is not stopping and can send the jobs of all vnodes that it leads.</summary>
internal sealed class NodeReadiness(INode node, IHostApplicationLifetime life) : IReadiness
{
    private const string Stopping = "the node is stopping";
    private const string Ready = "the node can send all jobs that it leads";

    public ValueTask<ReadinessReport> CheckAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(Check());

    public ReadinessReport Check() =>
        life.ApplicationStopping.IsCancellationRequested ? new ReadinessReport(IsReady: false, Stopping)
        : node.IsReady(out var reason) ? new ReadinessReport(IsReady: true, Ready)
        : new ReadinessReport(IsReady: false, reason);
}
