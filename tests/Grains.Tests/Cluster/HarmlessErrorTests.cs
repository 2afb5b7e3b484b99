using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.RaftLog;

namespace TimeMachine.Grains.Tests.Cluster;

/// <summary>Races that must not abort a node's process.</summary>
public sealed class HarmlessErrorTests
{
    [Fact]
    public async Task A_call_that_fails_during_the_stop_lets_the_node_close()
    {
        var loop = new FailingAtStop();
        await using var cluster = await SiloCluster.StartSiloAsync(
            services => services.RemoveAll<IBackgroundLoop>().AddSingleton<IBackgroundLoop>(loop));
        var node = cluster.Services.Single().GetRequiredService<LocalNode>();
        await loop.Begun.Task;

        await cluster.StopAsync("Silo_0");

        Assert.Null(node.Host);
    }

    [Fact]
    public async Task Calls_and_replies_for_a_forgotten_node_are_not_sent()
    {
        await using var cluster = await SiloCluster.StartAsync(nodeCount: 1);
        var links = cluster.Services.Single().GetRequiredService<PeerLinks>();
        var forgotten = new NodeId(7);

        links.SendReply(forgotten, [0]);

        Assert.False(links.TryForward(default(RouterSend) with { Node = forgotten }));
    }

    private sealed class FailingAtStop : IBackgroundLoop
    {
        public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task RunAsync(NodeHost host, CancellationToken stopping)
        {
            var call = new TaskCompletionSource();
            stopping.Register(() => call.SetException(new TimeoutException()));
            Begun.SetResult();
            return call.Task;
        }
    }
}
