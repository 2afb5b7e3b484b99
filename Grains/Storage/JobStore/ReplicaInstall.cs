using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>
/// Stores the rows of a snapshot beside a replica's present rows, and replaces these in one step. A crash before that
/// step leaves the present rows. Not thread-safe.
/// </summary>
public sealed class ReplicaInstall : IReplicaInstall
{
    private readonly StorePaths _before;
    private readonly StorePaths _paths;
    private readonly JobStoreOptions _options;
    private readonly RowTree _rows;
    private readonly SnapshotReader _reader;
    private bool _isFinished;

    private ReplicaInstall(StorePaths before, StorePaths paths, RowTree rows, JobStoreOptions options)
    {
        _before = before;
        _paths = paths;
        _rows = rows;
        _options = options;
        _reader = new SnapshotReader(rows);
    }

    /// <summary>Begins an installation, and removes the files of an unfinished one.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The replica's directory.</param>
    /// <param name="options">The settings.</param>
    /// <exception cref="StoreDamagedException">The present rows are damaged; the caller must delete them
    /// first.</exception>
    public static ReplicaInstall Begin(IFileSystem files, string directory, JobStoreOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var before = StorePaths.Open(files, directory);
        var paths = before.Next();
        paths.Delete();
        return new ReplicaInstall(before, paths, RowTree.Open(files, paths.Rows, options), options);
    }

    /// <summary>Whether the last part of the snapshot has arrived.</summary>
    public bool IsWhole => _reader.IsWhole;

    /// <summary>Stores the next part of the snapshot.</summary>
    /// <returns>None, or the reason why the snapshot is refused; the caller must then dispose of the
    /// installation.</returns>
    /// <exception cref="StorageFullException">The disk has no room.</exception>
    public ErrorCode Take(ReadOnlySpan<byte> part)
    {
        var error = _reader.Take(part);
        if (error == ErrorCode.None && _rows.FreshBytes >= _options.SnapshotMib * 1_048_576L)
        {
            Merge();
        }

        return error;
    }

    /// <summary>Makes the snapshot's rows durable, and replaces the replica's present rows by them.</summary>
    /// <returns>The replica's new store; null if the snapshot is incomplete. The caller must close the old
    /// store.</returns>
    /// <exception cref="StorageFullException">The disk has no room.</exception>
    public ReplicaStore? Finish()
    {
        if (!_reader.IsWhole || !AppliedPoint.TryRead(_rows, out _))
        {
            return null;
        }

        Merge();
        _paths.MakeCurrent();
        _isFinished = true;
        return new ReplicaStore(_rows);
    }

    /// <inheritdoc/>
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
        if (!_isFinished)
        {
            _rows.Dispose();
            _paths.Delete();
        }
    }

    private void Merge()
    {
        _rows.Freeze();
        _rows.Merge();
    }
}
