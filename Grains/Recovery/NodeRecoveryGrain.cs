using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Recovery;

/// <summary>Passes the steps of a recovery to the node's thread.</summary>
internal sealed partial class NodeRecoveryGrain(LocalNode local) : Grain, INodeRecoveryGrain
{
    private static readonly TimeSpan RestartWait = TimeSpan.FromMilliseconds(NodeRecovery.RestartWaitMsMax);

    private NodeHost Host => local.Host ?? throw new NodeDownException($"'{local.Name}' has not opened its disk.");

    public async Task<byte[]> DescribeAsync() => (await Host.DescribeSurvivorsAsync()).Encode();

    public Task SupersedeAsync(int[] generations)
    {
        Host.RaiseGenerations(generations);

        // The node's thread answers in order.
        return Host.ReadStateAsync();
    }

    public Task<bool> RestartAsync(byte[] order) => Host.RestartAsync(
        GroupRestart.Decode(order) ?? throw new InvalidDataException("This version cannot read the order."),
        RestartWait);
}
