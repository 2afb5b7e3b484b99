using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Tests.Cluster;

namespace TimeMachine.Grains.Tests.Lifecycle;

public sealed class NodeServiceTests
{
    [Fact]
    public async Task The_node_stays_open_until_its_last_loop_has_ended()
    {
        var slow = new SlowLoop();
        await using var cluster = await SiloCluster.StartSiloAsync(
            services => services.AddSingleton<IBackgroundLoop>(slow));
        await slow.Begun.Task;

        await cluster.StopAsync("Silo_0");

        Assert.True(slow.HasEndedOnOpenNode);
    }

    /// <summary>Needs many turns of the node after the stop has begun.</summary>
    private sealed class SlowLoop : IBackgroundLoop
    {
        private const int TurnCount = 1_000;

        public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool HasEndedOnOpenNode { get; private set; }

        public async Task RunAsync(NodeHost host, CancellationToken stopping)
        {
            Begun.SetResult();
            await new TaskCompletionSource().Task.WaitAsync(stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var isClosing = false;
            for (var turn = 0; turn < TurnCount; turn++)
            {
                isClosing |= await host.AskLoopAsync(static loop => loop.Core.Trigger.IsStopping);
            }

            HasEndedOnOpenNode = !isClosing;
        }
    }
}
