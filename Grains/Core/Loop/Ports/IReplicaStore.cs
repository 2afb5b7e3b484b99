using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>One replica's rows, and its checkpoints. Only <see cref="RunCheckpoint"/> runs in the background.</summary>
public interface IReplicaStore : IDisposable
{
    /// <summary>The current rows, including those that no checkpoint covers yet.</summary>
    public IRowStore Rows { get; }

    /// <summary>The store's files, always the same object; null if it has none.</summary>
    public IStoreFiles? Files => null;

    /// <summary>Describes the damage that the store has found, for the log; empty if there is none.</summary>
    public string Damage => "";

    /// <summary>Begins a checkpoint of the current rows, or continues one that a full disk interrupted.</summary>
    /// <param name="index">The applied index of the rows.</param>
    /// <param name="filter">Which rows are dropped.</param>
    /// <param name="jobBytes">The size of the jobs that remain. It is 0 for the system group, so each of its
    /// checkpoints rewrites all rows, without the deleted secrets.</param>
    /// <exception cref="DiskFullException">There is no room; no checkpoint begins.</exception>
    public void BeginCheckpoint(LogIndex index, PurgeFilter filter, long jobBytes);

    /// <summary>Makes the checkpoint durable.</summary>
    /// <exception cref="DiskFullException">There is no room; the checkpoint remains in progress.</exception>
    /// <exception cref="DiskUnavailableException">A file operation failed; it remains in progress too.</exception>
    /// <exception cref="RowsDamagedException">The rows are damaged.</exception>
    public void RunCheckpoint();

    /// <summary>Ends the checkpoint that <see cref="RunCheckpoint"/> made durable.</summary>
    /// <returns>Its index. The log no longer needs the entries up to it.</returns>
    public LogIndex EndCheckpoint();

    /// <summary>Begins to read all rows as they are now, in key order.</summary>
    /// <exception cref="DiskFullException">There is no room to set them aside.</exception>
    public IRowSnapshot Snapshot();
}

/// <summary>The rows at one moment. They stay on disk until the snapshot is disposed of.</summary>
public interface IRowSnapshot : IRowSource, IDisposable;
