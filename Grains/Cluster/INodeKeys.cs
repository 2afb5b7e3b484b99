using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Cluster;

/// <summary>A node's copy of the stored API keys.</summary>
public interface INodeKeys
{
    /// <summary>Returns the node's current copy of the keys.</summary>
    /// <returns>Null if the system group has not confirmed the copy for 10 s: it may hold a deleted key.</returns>
    public StoredKeys? ReadKeys();
}
