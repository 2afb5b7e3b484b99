using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using ZoneTree.AbstractFileStream;

namespace TimeMachine.Storage.Legacy;

/// <summary>The directory of a tree of format 1, as ZoneTree sees it. ZoneTree rewrites its catalogue when it opens a
/// tree, so it gets a copy in memory. Nothing on the disk changes.</summary>
internal sealed class OldTreeFiles : IFileStreamProvider, IDisposable
{
    /// <summary>The catalogue's log has records of this size, followed by zeros that reserve room.</summary>
    private const int RecordBytes = 24;

    private readonly IFileSystem _files;
    private readonly Dictionary<string, List<byte>> _copies = new(StringComparer.Ordinal);
    private readonly HashSet<string> _segments = new(StringComparer.Ordinal);
    private readonly List<IStorageFile> _opened = [];

    public OldTreeFiles(IFileSystem files, string directory)
    {
        _files = files;
        foreach (var path in files.Files(directory))
        {
            if (Path.GetExtension(path) is ".z" or ".multi")
            {
                _segments.Add(path);
            }
            else if (Path.GetFileName(path).StartsWith("0.", StringComparison.Ordinal))
            {
                var bytes = ReadAll(files, path);
                _copies[path] = [.. Path.GetExtension(path) == ".wal" ? RecordsOf(bytes) : bytes];
            }
        }
    }

    public static byte[] ReadAll(IFileSystem files, string path)
    {
        using var file = files.Open(path, FileOpening.Read);
        var bytes = new byte[file.Length];
        return bytes[..file.Read(0, bytes)];
    }

    public IFileStream CreateFileStream(
        string path,
        FileMode mode,
        FileAccess access,
        FileShare share,
        int bufferSize = 4096,
        FileOptions options = FileOptions.None)
    {
        if (_segments.Contains(path))
        {
            var file = new PageFile(_files.Open(path, FileOpening.Read));
            _opened.Add(file);
            return new TreeFile(file, canWrite: false, bufferSize);
        }

        if (mode == FileMode.Open && !_copies.ContainsKey(path))
        {
            throw new InvalidDataException($"'{path}' is missing");
        }

        var content = _copies[path] = mode == FileMode.Create ? [] : _copies.GetValueOrDefault(path, []);
        return new TreeFile(new MemoryFile(path, content), canWrite: true, bufferSize);
    }

    public bool FileExists(string path) => _segments.Contains(path) || _copies.ContainsKey(path);

    public bool DirectoryExists(string path) => true;

    public void CreateDirectory(string path)
    {
        // Files in memory need no directory.
    }

    public void SyncDirectory(string path)
    {
        // Nothing on the disk has changed.
    }

    public void DeleteFile(string path) => _copies.Remove(path);

    public void DeleteDirectory(string path, bool recursive)
    {
        // ZoneTree removes only its directory of write-ahead logs, which format 1 leaves empty.
    }

    public string ReadAllText(string path) => System.Text.Encoding.UTF8.GetString(ReadAllBytes(path));

    public byte[] ReadAllBytes(string path) => [.. _copies[path]];

    public void Replace(string sourceFileName, string destinationFileName, string? destinationBackupFileName) =>
        MoveFile(sourceFileName, destinationFileName);

    public void MoveFile(string sourcePath, string destinationPath)
    {
        _copies[destinationPath] = _copies[sourcePath];
        _copies.Remove(sourcePath);
    }

    public DurableFileWriter GetDurableFileWriter() => new(this);

    public IReadOnlyList<string> GetDirectories(string path) => [];

    public IReadOnlyList<string> GetFiles(string path) =>
        [.. _segments.Concat(_copies.Keys).Where(file => Path.GetDirectoryName(file) == path)];

    public string CombinePaths(string path1, string path2) => Path.Combine(path1, path2);

    /// <summary>Closes the files that ZoneTree left open after an error.</summary>
    public void Dispose() => _opened.ForEach(static file => file.Dispose());

    private static byte[] RecordsOf(byte[] bytes)
    {
        var usedBytes = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        return bytes[..Math.Min(bytes.Length, (usedBytes + RecordBytes - 1) / RecordBytes * RecordBytes)];
    }
}
