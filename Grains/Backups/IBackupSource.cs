using System.Text.Json.Nodes;

namespace TimeMachine.Grains.Backups;

/// <summary>The cluster that is backed up. <c>tm</c> reaches it by REST, and a node by its grains.</summary>
public interface IBackupSource
{
    /// <summary>Reads a page with the fields of <c>GET /backup</c>. A failed read is not repeated.</summary>
    public Task<JsonObject> ReadPageAsync(string? cursor, CancellationToken token);

    /// <summary>Classifies an exception of <see cref="ReadPageAsync"/>.</summary>
    public PageFailure Classify(Exception failure);

    /// <summary>Returns the current state of the cluster's groups; null if no open node responds.</summary>
    public Task<ClusterLayout?> FindLayoutAsync(CancellationToken token);
}

/// <summary>Why a page could not be read.</summary>
public enum PageFailure
{
    /// <summary>Another try would not help, so the backup fails.</summary>
    Final,

    /// <summary>Another try may succeed.</summary>
    Transient,

    /// <summary>The page's group has no intact replica.</summary>
    Damage,
}

/// <summary>The facts that a backup needs to skip a group.</summary>
/// <param name="VNodeCount">The number of vnodes.</param>
/// <param name="LeaderlessVNodes">The vnodes that have no leader.</param>
/// <param name="HasSystemLeader">Whether the system group has a leader.</param>
public sealed record ClusterLayout(int VNodeCount, IReadOnlyList<int> LeaderlessVNodes, bool HasSystemLeader);
