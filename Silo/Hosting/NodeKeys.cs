using TimeMachine.Api;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Silo.Hosting;

internal sealed class NodeKeys(INodeKeys node) : IKeySource
{
    public ValueTask<StoredKeys?> ReadAsync() => ValueTask.FromResult(node.ReadKeys());
}
