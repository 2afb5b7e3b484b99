using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>
/// One replica's rows on disk, and their checkpoints. Only the thread that applies entries may use it, except for
/// <see cref="RunCheckpoint"/>, which runs on a checkpoint thread.
/// </summary>
public sealed class ReplicaStore : IReplicaStore
{
    private PurgeFilter _floors;
    private long _jobBytes;

    internal ReplicaStore(RowTree rows) => Rows = rows;

    /// <summary>The replica's rows, including those that are not yet checkpointed.</summary>
    public RowTree Rows { get; }

    IRowStore IReplicaStore.Rows => Rows;

    IStoreFiles IReplicaStore.Files => Rows.Files;

    string IReplicaStore.Damage => Rows.Damage;

    /// <summary>The applied index of the running checkpoint; null if none is running.</summary>
    public LogIndex? CheckpointIndex { get; private set; }

    /// <summary>Opens the rows in a replica's directory as of its last checkpoint; empty if there is none.</summary>
    /// <exception cref="StoreDamagedException">A file is damaged or does not exist.</exception>
    /// <exception cref="IOException">A file cannot be read. The rows are unchanged.</exception>
    public static ReplicaStore Open(
        IFileSystem files, string directory, JobStoreOptions options, StoreResources? shared = null)
    {
        var paths = StorePaths.Open(files, directory);
        var store = new ReplicaStore(RowTree.Open(files, paths.Rows, options, shared));
        try
        {
            // Only a valid manifest proves that this generation is the replica's. If the file "current" is lost, the
            // rows are in another one.
            if (store.Rows.IsStored)
            {
                paths.DeleteOthers();
            }
        }
        catch (Exception)
        {
            store.Dispose();
            throw;
        }

        return store;
    }

    /// <summary>Deletes a replica's rows permanently.</summary>
    public static void Delete(IFileSystem files, string directory)
    {
        ArgumentNullException.ThrowIfNull(files);
        files.DeleteDirectory(directory);
    }

    /// <summary>Begins a checkpoint of the current rows. Call it between two entries. If a full disk left the last
    /// checkpoint unfinished, that one continues instead.</summary>
    /// <param name="index">The applied index of the current rows.</param>
    /// <param name="filter">The floors: the merge drops rows below them.</param>
    /// <param name="jobBytes">The size of the jobs above the floors.</param>
    public void BeginCheckpoint(LogIndex index, PurgeFilter filter, long jobBytes)
    {
        if (CheckpointIndex is not null)
        {
            return;
        }

        Rows.Freeze();
        CheckpointIndex = index;
        _floors = filter;
        _jobBytes = jobBytes;
    }

    /// <summary>Makes the checkpoint durable. Runs on a checkpoint thread.</summary>
    /// <exception cref="StorageFullException">The disk has no room; the checkpoint can be run again.</exception>
    /// <exception cref="DiskUnavailableException">A file operation failed; the checkpoint can be run again.</exception>
    /// <exception cref="StoreDamagedException">A segment is damaged.</exception>
    public void RunCheckpoint()
    {
        Invariant.Require(CheckpointIndex is not null);
        Rows.Merge(_floors, _jobBytes);
    }

    /// <summary>Ends a checkpoint that has become durable. The log may now drop the entries up to its index.</summary>
    /// <returns>The checkpoint's applied index.</returns>
    public LogIndex EndCheckpoint()
    {
        Invariant.Require(CheckpointIndex is not null);
        var index = CheckpointIndex.Value;
        CheckpointIndex = null;
        return index;
    }

    /// <summary>Reads all pages and all rows.</summary>
    /// <exception cref="StoreDamagedException">A file is damaged or missing.</exception>
    internal void Verify()
    {
        for (ScrubPlace? place = default(ScrubPlace); place is { } from;)
        {
            place = Rows.Files.Scrub(from, int.MaxValue).Next;
        }

        using var snapshot = Rows.Snapshot();
        while (snapshot.TryRead(out _))
        {
            // Reading a row verifies its checksum.
        }
    }

    IRowSnapshot IReplicaStore.Snapshot() => Rows.Snapshot();

    public void Dispose() => Rows.Dispose();
}
