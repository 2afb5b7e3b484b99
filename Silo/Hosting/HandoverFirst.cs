using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Hosting;

/// <summary>Orders the shutdown: leaders are handed over while requests are still served, then the REST interface
/// stops, then the silo leaves. If REST stopped first, a slow request could use up the shutdown timeout.</summary>
internal sealed class HandoverFirst(INode node, RestTraffic traffic) : IHostedLifecycleService
{
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await node.HandOverAsync(cancellationToken);
        await traffic.WaitUntilQuietAsync(cancellationToken);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
