using TimeMachine.Core.Catalog;
using TimeMachine.Core.Log;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Legacy;

/// <summary>The settings of a node whose directories may be in format 1.</summary>
public sealed record MigrationOptions
{
    public required string DataDirectory { get; init; }

    public required string LogDirectory { get; init; }

    /// <summary>The log's sizes. The segment size must be the one that the old log was written with.</summary>
    public required LogOptions Log { get; init; }

    public JobStoreOptions JobStore { get; init; } = new();

    /// <summary>Encrypts a route's secrets. It must give the same bytes on every node of the cluster.</summary>
    public required Func<Route, Route> Seal { get; init; }
}

/// <summary>How far a migration has come.</summary>
/// <param name="ReplicasDone">The replicas that are converted and verified.</param>
/// <param name="ReplicaCount">The replicas of the node.</param>
/// <param name="RowCount">The old rows that were read so far, in all replicas.</param>
public readonly record struct MigrationProgress(int ReplicasDone, int ReplicaCount, long RowCount);
