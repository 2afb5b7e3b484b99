using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Cluster;

/// <summary>A node, as the process that hosts it sees it.</summary>
public interface INode
{
    /// <summary>The revision of the node's copy of the routes, databases and keys; null if it is unknown.</summary>
    public long? CatalogRevision => null;

    /// <summary>The cluster's time, in ms since 1970; null if <see cref="ReadKeys"/> would return null.</summary>
    public long? ClusterTimeMs => ReadKeys()?.NowMs;

    /// <summary>Waits until <see cref="CatalogRevision"/> may differ from a known one.</summary>
    public Task WaitForCatalogAsync(long known) => Task.CompletedTask;

    /// <summary>Returns whether the node can send the jobs of all vnodes that it leads.</summary>
    /// <param name="reason">The reason if it cannot; otherwise empty.</param>
    public bool IsReady(out string reason);

    /// <summary>Returns whether it is certain that the application with this lock file has ended. Only a local node
    /// can know that.</summary>
    public bool HasProcessEnded(ulong process) => false;

    /// <summary>Returns the node's current copy of the stored API keys.</summary>
    /// <returns>Null if the system group has not confirmed the copy for 10 s: it may hold a deleted key.</returns>
    public StoredKeys? ReadKeys();

    /// <summary>Like <see cref="ReadKeys"/>, but may leave out the keys that have another SHA-256.</summary>
    public StoredKeys? FindKey(ReadOnlySpan<byte> sha256) => ReadKeys();

    /// <summary>Makes the node not ready, waits for open attempts, and hands over every group that another node can
    /// lead. Takes at most 12 s. Meanwhile the node still forwards requests to the leaders.</summary>
    public Task HandOverAsync(CancellationToken cancellationToken);
}
