using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Stores the rows of a snapshot beside a replica's current rows, then switches to them atomically. A crash
/// before the switch leaves the current rows. Not thread-safe.</summary>
public sealed class ReplicaInstall : IReplicaInstall
{
    private readonly StorePaths _before;
    private readonly StorePaths _paths;
    private readonly JobStoreOptions _options;
    private readonly RowTree _rows;
    private readonly SnapshotReader _reader;
    private readonly StoreResources _shared;
    private bool _isFinished;

    /// <summary>The memory that is counted for this snapshot; null once it has ended.</summary>
    private long? _countedBytes = 0;

    /// <summary>Whether the switch has begun. If it fails, either generation may be the current one.</summary>
    private bool _mayBeCurrent;

    private ReplicaInstall(
        StorePaths before, StorePaths paths, RowTree rows, JobStoreOptions options, StoreResources shared)
    {
        _before = before;
        _paths = paths;
        _rows = rows;
        _options = options;
        _reader = new SnapshotReader(rows);
        _shared = shared;
        shared.CountInstalls(1);
    }

    /// <summary>Begins an installation in a replica's directory, and removes the files of an unfinished one.</summary>
    /// <exception cref="StoreDamagedException">The file that names the current rows is damaged.</exception>
    public static ReplicaInstall Begin(
        IFileSystem files, string directory, JobStoreOptions options, StoreResources? shared = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        shared ??= StoreResources.Default;
        var before = StorePaths.Open(files, directory);
        var paths = before.Next();
        paths.Delete();
        return new ReplicaInstall(before, paths, RowTree.Open(files, paths.Rows, options, shared), options, shared);
    }

    /// <summary>Whether the last part of the snapshot has arrived.</summary>
    public bool IsWhole => _reader.IsWhole;

    /// <summary>Stores the next part of the snapshot.</summary>
    /// <returns>None, or the reason for refusing the snapshot; the caller must then dispose of this object.</returns>
    /// <exception cref="StorageFullException">The disk has no room.</exception>
    public ErrorCode Take(ReadOnlySpan<byte> part)
    {
        var error = _reader.Take(part);
        var bytesMax = Math.Min(_options.SnapshotMib * 1_048_576L, _shared.InstallShareBytes);
        if (error == ErrorCode.None && _rows.FreshBytes >= bytesMax)
        {
            Merge();
        }

        _shared.CountSnapshotBytes(_rows.FreshBytes - _countedBytes!.Value);
        _countedBytes = _rows.FreshBytes;
        return error;
    }

    /// <summary>Makes the snapshot's rows durable and switches to them. The caller must close the old store.</summary>
    /// <returns>The replica's new store; null if the snapshot is incomplete.</returns>
    /// <exception cref="StorageFullException">The disk has no room.</exception>
    public ReplicaStore? Finish()
    {
        if (!_reader.IsWhole || !AppliedPoint.TryRead(_rows, out _))
        {
            return null;
        }

        Merge();
        try
        {
            _mayBeCurrent = true;
            _paths.MakeCurrent();
        }
        catch (StorageFullException)
        {
            _mayBeCurrent = false;
            throw;
        }

        _isFinished = true;
        EndCounting();
        return new ReplicaStore(_rows);
    }

    IReplicaStore? IReplicaInstall.Finish() => Finish();

    /// <summary>Undoes <see cref="Finish"/>: restores the old rows as of their last checkpoint. The caller must first
    /// close the store that <see cref="Finish"/> returned.</summary>
    public void Revert()
    {
        Invariant.Require(_isFinished);
        _before.MakeCurrent();
        _paths.Delete();
    }

    /// <summary>Deletes the old rows. The caller must first close their store.</summary>
    public void DeleteBefore()
    {
        Invariant.Require(_isFinished);
        _before.Delete();
    }

    /// <summary>Removes an unfinished installation.</summary>
    public void Dispose()
    {
        EndCounting();
        if (!_isFinished)
        {
            _rows.Dispose();
        }

        if (!_mayBeCurrent)
        {
            _paths.Delete();
        }
    }

    private void EndCounting()
    {
        if (_countedBytes is { } bytes)
        {
            _shared.CountSnapshotBytes(-bytes);
            _shared.CountInstalls(-1);
            _countedBytes = null;
        }
    }

    private void Merge()
    {
        _rows.Freeze();
        _rows.Merge();
    }
}
