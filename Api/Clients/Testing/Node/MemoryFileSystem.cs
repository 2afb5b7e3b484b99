using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Testing.Node;

/// <summary>A disk in memory that never fails. Not thread-safe.</summary>
internal sealed class MemoryFileSystem : IFileSystem
{
    private readonly SortedDictionary<string, List<byte>> _files = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _directories = new(StringComparer.Ordinal);

    public bool FileExists(string path) => _files.ContainsKey(path);

    public bool DirectoryExists(string path) => _directories.Contains(path);

    public void CreateDirectory(string path)
    {
        for (var next = path; !string.IsNullOrEmpty(next); next = Path.GetDirectoryName(next))
        {
            _directories.Add(next);
        }
    }

    public IStorageFile Open(string path, FileOpening opening)
    {
        if (opening == FileOpening.Create || (opening == FileOpening.ReadWrite && !FileExists(path)))
        {
            _files[path] = [];
        }

        return new MemoryFile(path, _files.GetValueOrDefault(path) ?? throw new FileNotFoundException(null, path));
    }

    public void DeleteFile(string path) => _files.Remove(path);

    public void DeleteDirectory(string path)
    {
        var prefix = path + Path.DirectorySeparatorChar;
        _directories.RemoveWhere(other => other == path || other.StartsWith(prefix, StringComparison.Ordinal));
        _files.Keys.Where(file => file.StartsWith(prefix, StringComparison.Ordinal)).ToList().ForEach(DeleteFile);
    }

    public void Rename(string from, string to) =>
        _files[to] = _files.Remove(from, out var content) ? content : throw new FileNotFoundException(null, from);

    public void SyncDirectory(string path)
    {
        // Memory has nothing to sync.
    }

    public IReadOnlyList<string> Files(string directory) => Children(_files.Keys, directory);

    public IReadOnlyList<string> Directories(string directory) => Children(_directories, directory);

    private static List<string> Children(IEnumerable<string> paths, string directory) =>
        [.. paths.Where(path => Path.GetDirectoryName(path) == directory)];
}
