using TimeMachine.Storage.Files;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A node's directories in memory, which are cheap to copy and to damage. Thread-safe.</summary>
/// <param name="root">A real directory. The node creates its lock files there.</param>
internal sealed class TrialDisk(string root) : IFileSystem
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, StoredFile> _files = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _directories = new(StringComparer.Ordinal);

    public string DataDirectory => Path.Combine(root, "data");

    public string LogDirectory => Path.Combine(root, "raft");

    public string StoreDirectory => Path.Combine(DataDirectory, "store");

    /// <summary>The paths of all files, in order.</summary>
    public List<string> Paths => Locked(() => _files.Keys.ToList());

    public StoredFile this[string path] => Locked(() => _files[path]);

    /// <summary>Returns a path without the root, which differs between runs.</summary>
    public string NameOf(string path) => Path.GetRelativePath(root, path);

    public TrialDisk Clone()
    {
        var clone = new TrialDisk(root);
        clone._directories.UnionWith(_directories);
        foreach (var (path, file) in _files)
        {
            clone._files.Add(path, file.Clone());
        }

        return clone;
    }

    /// <summary>Writes all files into a real directory, where <c>tm node</c> can read them.</summary>
    public void Export(string directory)
    {
        foreach (var (path, file) in _files)
        {
            var target = Path.Combine(directory, NameOf(path));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.WriteAllBytes(target, file.Content);
        }
    }

    public bool FileExists(string path) => Locked(() => _files.ContainsKey(path));

    public bool DirectoryExists(string path) => Locked(() => _directories.Contains(path));

    public void CreateDirectory(string path)
    {
        lock (_gate)
        {
            for (var next = path; next is not null; next = Path.GetDirectoryName(next))
            {
                _directories.Add(next);
            }
        }
    }

    public IStorageFile Open(string path, FileOpening opening)
    {
        lock (_gate)
        {
            RequireParent(path);
            if (opening == FileOpening.Create || (opening == FileOpening.ReadWrite && !FileExists(path)))
            {
                _files[path] = new StoredFile();
            }

            return _files.TryGetValue(path, out var file)
                ? file.Open(path)
                : throw new FileNotFoundException($"Could not find file '{path}'.", path);
        }
    }

    public void DeleteFile(string path) => Locked(() => _files.Remove(path));

    public void DeleteDirectory(string path)
    {
        lock (_gate)
        {
            _directories.RemoveWhere(other => IsWithin(other, path));
            Paths.FindAll(file => IsWithin(file, path)).ForEach(DeleteFile);
        }
    }

    public void Rename(string from, string to)
    {
        lock (_gate)
        {
            RequireParent(to);
            if (_files.Remove(from, out var file))
            {
                file.Predecessor = _files.GetValueOrDefault(to)?.Content;
                _files[to] = file;
                return;
            }

            RenameDirectory(from, to);
        }
    }

    public void SyncDirectory(string path)
    {
        // The trial loses no power, so each name is durable.
    }

    public IReadOnlyList<string> Files(string directory) => Children(_files.Keys, directory);

    public IReadOnlyList<string> Directories(string directory) => Children(_directories, directory);

    public static bool IsWithin(string path, string directory) =>
        path == directory || path.StartsWith(directory + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    private void RenameDirectory(string from, string to)
    {
        if (!_directories.Contains(from) || _directories.Contains(to))
        {
            throw new IOException($"Cannot move '{from}' to '{to}'.");
        }

        foreach (var directory in _directories.Where(path => IsWithin(path, from)).ToList())
        {
            _directories.Add(to + directory[from.Length..]);
        }

        foreach (var path in Paths.FindAll(path => IsWithin(path, from)))
        {
            _files[to + path[from.Length..]] = _files[path];
        }

        DeleteDirectory(from);
    }

    private void RequireParent(string path)
    {
        if (!_directories.Contains(Path.GetDirectoryName(path)!))
        {
            throw new DirectoryNotFoundException($"Could not find a part of the path '{path}'.");
        }
    }

    private List<string> Children(IEnumerable<string> paths, string directory) =>
        Locked(() => paths.Where(path => Path.GetDirectoryName(path.AsSpan()).SequenceEqual(directory)).ToList());

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }
}
