using System.Collections.Concurrent;
using System.Globalization;
using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;
using ZoneTree.AbstractFileStream;

namespace TimeMachine.Storage.JobStore;

/// <summary>The directory of one tree, as ZoneTree sees it. Makes each merge atomic, and checks every sync.</summary>
/// <remarks>
/// ZoneTree records a merge by several appends to its catalogue. A crash between two appends can bring deleted rows
/// back, and a full disk leaves a tree that does not open. So the catalogue stays in memory, and <see cref="Commit"/>
/// stores it as the manifest, with one rename. Segments that the manifest names are not deleted before the next commit.
/// Format: docs/formats/job-store.md.
/// </remarks>
internal sealed class TreeFiles(IFileSystem files, string directory) : IFileStreamProvider
{
    /// <summary>ZoneTree names the files of its catalogue like those of a segment with this id.</summary>
    private const long CatalogueId = 0;

    private const string CatalogueName = "0.json";

    private readonly ConcurrentDictionary<string, List<byte>> _inMemory = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<IStorageFile, long?> _open = new();
    private readonly string _manifest = Path.Combine(directory, "manifest");
    private volatile long[] _committed = [];

    public IFileSystem Disk => files;

    /// <inheritdoc cref="PageFile.Shared"/>
    public StoreResources? Shared { get; init; }

    public string ManifestPath => _manifest;

    public bool HasManifest { get; private set; }

    public string WalDirectory { get; } = Path.Combine(directory, "wal");

    /// <summary>Reads the manifest. Call it before ZoneTree opens the tree.</summary>
    /// <exception cref="StoreDamagedException">The manifest is damaged, or missing although segments exist.</exception>
    public void Load()
    {
        if (ReadManifest() is not { } catalogue)
        {
            return;
        }

        _inMemory[CatalogueName] = [.. catalogue];
        HasManifest = true;

        // The previous process may have been killed between the rename and its sync.
        files.SyncDirectory(directory);
    }

    /// <summary>Returns the catalogue on disk; null if the tree has never been committed.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    public byte[]? ReadManifest()
    {
        if (files.Files(directory).All(path => path == _manifest + CheckedFile.Unfinished))
        {
            return null;
        }

        if (files.FileExists(Path.Combine(directory, CatalogueName)))
        {
            throw CheckedFile.OtherFormat(directory);
        }

        var catalogue = Shared is { IsOnlyCopy: true }
            ? CheckedFile.ReadReplaceable(files, _manifest, SeedOf(_manifest))
            : CheckedFile.Read(files, _manifest, SeedOf(_manifest));
        return catalogue ?? throw new StoreDamagedException($"'{_manifest}' is missing or damaged");
    }

    /// <summary>Returns whether the manifest of an open tree is intact, or not yet written.</summary>
    /// <exception cref="StoreDamagedException">The tree's files are missing, or their generation is unknown.
    /// </exception>
    public bool IsManifestIntact()
    {
        StorePaths.Find(files, Path.GetDirectoryName(directory)!);
        if (HasManifest && files.Files(directory).Count == 0)
        {
            throw new StoreDamagedException($"'{directory}' is missing or empty");
        }

        return !HasManifest || CheckedFile.ReadReplaceable(files, _manifest, SeedOf(_manifest)) is not null;
    }

    /// <summary>Returns the seed of a file's checksums. It depends on the group and on the file's name, which both
    /// stay the same if the store is copied or set aside.</summary>
    public uint SeedOf(string path)
    {
        var group = Path.GetFileName(Path.GetDirectoryName(directory))?.Split('-')[0];
        var name = $"{group}/{Path.GetFileName(path)}";
        return Crc32C.Of(System.Text.Encoding.UTF8.GetBytes(name));
    }

    /// <summary>Adds the checksums of the segment's file at <paramref name="path"/> to an open file.</summary>
    public PageFile PagesOf(IStorageFile file, string path, Action<PageFile>? closed = null) =>
        new(file, closed) { Seed = SeedOf(path), Shared = Shared };

    /// <summary>Returns whether a segment that is older than those in the manifest still has a file.</summary>
    public bool HasReplacedSegments()
    {
        var oldest = _committed.DefaultIfEmpty().Min();
        return files.Files(directory).Any(path => SegmentOf(path) < oldest);
    }

    /// <summary>Makes the catalogue durable as ZoneTree last saved it. The files of <paramref name="segments"/>, which
    /// the catalogue names, must already be synced.</summary>
    public void Commit(long[] segments)
    {
        files.SyncDirectory(HasManifest ? directory : Path.GetDirectoryName(directory)!);

        // If the replacement fails, either manifest may be on the disk.
        _committed = [.. _committed.Union(segments)];
        CheckedFile.Replace(files, _manifest, ReadAllBytes(CatalogueName), SeedOf(_manifest));
        HasManifest = true;
        OnCommitted(segments);
    }

    /// <summary>Deletes all segments except those in the manifest and those that a snapshot still reads.</summary>
    public void OnCommitted(long[] segments)
    {
        _committed = segments;
        DeleteUnused();
    }

    /// <summary>Deletes the segments that have no open file, unless the manifest names them.</summary>
    public void DeleteUnused()
    {
        var open = _open.Values.ToHashSet();
        foreach (var path in files.Files(directory))
        {
            if (path != _manifest && !open.Contains(SegmentOf(path)))
            {
                DeleteFile(path);
            }
        }
    }

    /// <summary>Opens one of a segment's files. The segment is not deleted until the file is closed.</summary>
    public PageFile OpenPages(long segment, string category, FileOpening opening)
    {
        var path = PathOf(segment, category);
        var file = PagesOf(files.Open(path, opening), path, file => _open.TryRemove(file, out _));
        _open[file] = segment;
        return file;
    }

    /// <exception cref="StoreDamagedException">The file is damaged or does not exist.</exception>
    public BlockFile OpenBlocks(long segment, string category) => files.FileExists(PathOf(segment, category))
        ? BlockFile.Open(OpenPages(segment, category, FileOpening.Read))
        : throw new StoreDamagedException($"'{PathOf(segment, category)}' does not exist");

    /// <summary>Gives a stored segment an index. <paramref name="write"/> must sync and close the file. Only then does
    /// the file get its name, because a crash could leave it with a valid end and a hole.</summary>
    public void ReplaceIndex(long segment, Action<PageFile> write)
    {
        var path = PathOf(segment, SegmentIndex.Category);
        try
        {
            write(PagesOf(files.Open(path + CheckedFile.Unfinished, FileOpening.Create), path));
            files.Rename(path + CheckedFile.Unfinished, path);
        }
        catch (StorageFullException)
        {
            files.DeleteFile(path + CheckedFile.Unfinished);
            throw;
        }
    }

    /// <summary>Returns the content of a segment's filter file; null if it is missing or damaged.</summary>
    public byte[]? ReadFilter(long segment) =>
        CheckedFile.ReadReplaceable(files, FilterPath(segment), SeedOf(FilterPath(segment)));

    public void WriteFilter(long segment, ReadOnlySpan<byte> content) =>
        CheckedFile.Write(files, FilterPath(segment), content, SeedOf(FilterPath(segment)));

    public IFileStream CreateFileStream(
        string path,
        FileMode mode,
        FileAccess access,
        FileShare share,
        int bufferSize = 4096,
        FileOptions options = FileOptions.None)
    {
        var opening = mode switch
        {
            FileMode.Open => access == FileAccess.Read ? FileOpening.Read : FileOpening.ReadWrite,
            FileMode.OpenOrCreate => FileOpening.ReadWrite,
            FileMode.Create => FileOpening.Create,
            _ => throw new NotSupportedException($"ZoneTree opens no file by {mode}"),
        };
        if (mode == FileMode.Open && !FileExists(path))
        {
            throw new StoreDamagedException($"'{path}' does not exist");
        }

        Invariant.Require(IsCatalogue(path));
        return new TreeFile(OpenInMemory(path, opening), access != FileAccess.Read, bufferSize);
    }

    // ZoneTree looks for a write-ahead log, which it never writes here, in places where it cannot recover from errors.
    public bool FileExists(string path) => IsCatalogue(path)
        ? _inMemory.ContainsKey(Path.GetFileName(path))
        : !path.StartsWith(WalDirectory, StringComparison.Ordinal) && files.FileExists(path);

    public bool DirectoryExists(string path) => files.DirectoryExists(path);

    public void CreateDirectory(string path) => files.CreateDirectory(path);

    public void SyncDirectory(string path)
    {
        // Commit syncs the directory instead. ZoneTree calls this method while it holds a lock that scans need.
    }

    public void DeleteFile(string path)
    {
        if (SegmentOf(path) is not { } segment || !_committed.Contains(segment))
        {
            files.DeleteFile(path);
        }
    }

    public void DeleteDirectory(string path, bool recursive) => files.DeleteDirectory(path);

    public string ReadAllText(string path) => System.Text.Encoding.UTF8.GetString(ReadAllBytes(path));

    /// <summary>ZoneTree calls this only for its catalogue.</summary>
    public byte[] ReadAllBytes(string path) => [.. _inMemory[Path.GetFileName(path)]];

    public void Replace(string sourceFileName, string destinationFileName, string? destinationBackupFileName) =>
        MoveFile(sourceFileName, destinationFileName);

    /// <summary>ZoneTree calls this only for its catalogue.</summary>
    public void MoveFile(string sourcePath, string destinationPath)
    {
        _inMemory.TryRemove(Path.GetFileName(sourcePath), out var content);
        Invariant.Require(content is not null);
        _inMemory[Path.GetFileName(destinationPath)] = content;
    }

    public DurableFileWriter GetDurableFileWriter() => new(this);

    public IReadOnlyList<string> GetDirectories(string path) => files.Directories(path);

    public IReadOnlyList<string> GetFiles(string path) => files.Files(path);

    public string CombinePaths(string path1, string path2) => Path.Combine(path1, path2);

    private static bool IsCatalogue(string path) => SegmentOf(path) == CatalogueId;

    private static long? SegmentOf(string path) =>
        long.TryParse(Path.GetFileName(path).Split('.')[0], CultureInfo.InvariantCulture, out var id) ? id : null;

    public string PathOf(long segment, string category) => Path.Combine(directory, $"{segment}{category}.z");

    private string FilterPath(long segment) => Path.Combine(directory, $"{segment}.keys");

    private MemoryFile OpenInMemory(string path, FileOpening opening)
    {
        var content = _inMemory.GetOrAdd(Path.GetFileName(path), static _ => []);
        if (opening == FileOpening.Create)
        {
            content.Clear();
        }

        return new MemoryFile(path, content);
    }
}
