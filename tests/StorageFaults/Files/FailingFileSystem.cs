using TimeMachine.Storage.Files;

namespace TimeMachine.StorageFaults.Files;

/// <summary>A disk whose operations fail for a reason that passes, while all stored bytes stay intact. It counts every
/// operation, also reads, listings and checks for existence.</summary>
/// <remarks>Syncs do not fail here, because a failed sync ends the process: see <see cref="FaultyFileSystem"/>.
/// </remarks>
public sealed class FailingFileSystem(IFileSystem inner) : IFileSystem
{
    /// <summary>What .NET throws without descriptors, without permission, for a broken disk, without memory, and for an
    /// assembly that it cannot open.</summary>
    public static readonly IReadOnlyList<Func<Exception>> Errors =
    [
        static () => new IOException("Too many open files", 24),
        static () => new UnauthorizedAccessException("Access to the path is denied."),
        static () => new IOException("Input/output error", 5),
        static () => new InsufficientMemoryException(),
        static () => new FileNotFoundException("Could not load file or assembly 'System.IO.Hashing'."),
    ];

    private readonly Lock _gate = new();
    private (long First, long Last, Func<Exception> Error) _failing = (0, -1, Errors[0]);

    /// <summary>The number of operations so far.</summary>
    public long OperationCount { get; private set; }

    /// <summary>The number of operations that have failed.</summary>
    public int FailureCount { get; private set; }

    /// <summary>Lets <paramref name="count"/> operations fail, beginning with the nth from now (from 1).</summary>
    public void Fail(long nth, int count, Func<Exception> error)
    {
        lock (_gate)
        {
            _failing = (OperationCount + nth, OperationCount + nth + count - 1, error);
        }
    }

    /// <summary>Ends the errors.</summary>
    public void Heal() => Fail(nth: 1, count: 0, Errors[0]);

    /// <inheritdoc/>
    public bool FileExists(string path) => Meet(inner).FileExists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => Meet(inner).DirectoryExists(path);

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Meet(inner).CreateDirectory(path);

    /// <inheritdoc/>
    public IStorageFile Open(string path, FileOpening opening) =>
        new FailingFile(this, Meet(inner).Open(path, opening));

    /// <inheritdoc/>
    public void DeleteFile(string path) => Meet(inner).DeleteFile(path);

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => Meet(inner).DeleteDirectory(path);

    /// <summary>Counts as two operations: a network file system may report an error after it has renamed.</summary>
    public void Rename(string from, string to)
    {
        Meet(inner).Rename(from, to);
        Meet(inner);
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path) => inner.SyncDirectory(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> Files(string directory) => Meet(inner).Files(directory);

    /// <inheritdoc/>
    public IReadOnlyList<string> Directories(string directory) => Meet(inner).Directories(directory);

    private T Meet<T>(T target)
    {
        lock (_gate)
        {
            if (++OperationCount >= _failing.First && OperationCount <= _failing.Last)
            {
                FailureCount++;
                throw _failing.Error();
            }

            return target;
        }
    }

    private sealed class FailingFile(FailingFileSystem files, IStorageFile file) : IStorageFile
    {
        public string Path => file.Path;

        public long Length => files.Meet(file).Length;

        public int Read(long offset, Span<byte> into) => files.Meet(file).Read(offset, into);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => files.Meet(file).Write(offset, bytes);

        public void SetLength(long bytes) => files.Meet(file).SetLength(bytes);

        public void Sync() => file.Sync();

        public void Dispose() => file.Dispose();
    }
}
