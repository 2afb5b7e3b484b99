namespace TimeMachine.Benchmarks.Load;

/// <summary>Counts the checkpoints and merges of all job stores under a directory, by the files of their segments.
/// </summary>
/// <remarks>Both write one segment with its Bloom filter. A checkpoint then deletes at most one segment, and a merge
/// deletes several (docs/formats/job-store.md). The rare merge of a single segment counts as a checkpoint.</remarks>
internal sealed class StoreWatcher : IDisposable
{
    private readonly FileSystemWatcher _watcher;
    private readonly Dictionary<string, int> _deletedCounts = [];
    private int _writtenCount;
    private int _mergeCount;
    private bool _hasMissedEvents;

    public StoreWatcher(string directory)
    {
        _watcher = new FileSystemWatcher(directory, "*.keys")
        {
            IncludeSubdirectories = true,
            NotifyFilter = NotifyFilters.FileName,
        };
        _watcher.Renamed += (_, file) => Note(file, isWritten: true);
        _watcher.Created += (_, file) => Note(file, isWritten: true);
        _watcher.Deleted += (_, file) => Note(file, isWritten: false);
        _watcher.Error += (_, _) => _hasMissedEvents = true;
        _watcher.EnableRaisingEvents = true;
    }

    /// <summary>The finished checkpoints; NaN if the system has dropped events.</summary>
    public double CheckpointCount => _writtenCount - MergeCount;

    /// <summary>The finished merges; NaN if the system has dropped events.</summary>
    public double MergeCount => _hasMissedEvents ? double.NaN : _mergeCount;

    public void Dispose() => _watcher.Dispose();

    private void Note(FileSystemEventArgs file, bool isWritten)
    {
        var store = Path.GetDirectoryName(file.FullPath)!;
        lock (_deletedCounts)
        {
            _deletedCounts[store] = isWritten ? 0 : _deletedCounts.GetValueOrDefault(store) + 1;
            _writtenCount += isWritten ? 1 : 0;
            _mergeCount += _deletedCounts[store] == 2 ? 1 : 0;
        }
    }
}
