using TimeMachine.Api;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Silo.Hosting;

internal sealed class NodeKeys(INode node) : IKeySource
{
    public ValueTask<StoredKeys?> FindAsync(byte[] sha256) => ValueTask.FromResult(node.FindKey(sha256));
}
