using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Recovery;

/// <summary>Reaches the plan and the nodes for a recovery. The simulator has its own implementation.</summary>
internal interface IRecoveryPorts
{
    /// <inheritdoc cref="IPlanGrain.ReadAsync"/>
    public Task<ClusterPlan?> ReadPlanAsync();

    /// <inheritdoc cref="IPlanGrain.RaiseGenerationsAsync"/>
    public Task<ErrorReply?> RaiseGenerationsAsync(Dictionary<int, int> generations);

    /// <summary>Lists the plan's nodes that count as running, after a fresh read of the membership.</summary>
    public Task<List<string>> FindActiveAsync(ClusterPlan plan);

    /// <inheritdoc cref="INodeRecoveryGrain.DescribeAsync"/>
    public Task<byte[]> DescribeAsync(string node);

    /// <inheritdoc cref="INodeRecoveryGrain.SupersedeAsync"/>
    public Task SupersedeAsync(string node, int[] generations);

    /// <inheritdoc cref="INodeRecoveryGrain.RestartAsync"/>
    public Task<bool> RestartAsync(string node, byte[] order);
}
