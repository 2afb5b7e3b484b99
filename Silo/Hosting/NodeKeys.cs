using TimeMachine.Api;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Silo.Hosting;

internal sealed class NodeKeys(INode node) : IKeySource
{
    public ValueTask<StoredKeys?> ReadAsync() => ValueTask.FromResult(node.ReadKeys());
}
