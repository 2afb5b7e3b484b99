using System.Buffers;

namespace TimeMachine.Storage.Files;

/// <summary>How a file is opened.</summary>
public enum FileOpening
{
    /// <summary>Opens an existing file to read.</summary>
    Read = 1,

    /// <summary>Opens a file to read and write; creates it if it does not exist.</summary>
    ReadWrite = 2,

    /// <summary>Opens a file to read and write, and truncates it to zero bytes.</summary>
    Create = 3,
}

/// <summary>The file operations that storage uses. Tests replace them with a simulated or faulty disk.</summary>
/// <remarks>Only synced data survives a power loss: file content after <see cref="IStorageFile.Sync"/>, file names
/// after <see cref="SyncDirectory"/>. A full disk throws <see cref="StorageFullException"/>; any other disk error
/// throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>. No method reports an error as a
/// missing file or an empty directory, because callers delete by these results.</remarks>
public interface IFileSystem
{
    public bool FileExists(string path);

    public bool DirectoryExists(string path);

    /// <summary>Creates a directory and its missing parents. Does nothing if it exists.</summary>
    public void CreateDirectory(string path);

    /// <summary>Opens a file.</summary>
    /// <exception cref="FileNotFoundException">The file is opened to read and does not exist.</exception>
    public IStorageFile Open(string path, FileOpening opening);

    /// <summary>Deletes a file. Does nothing if it does not exist.</summary>
    public void DeleteFile(string path);

    /// <summary>Deletes a directory and its content. Does nothing if it does not exist.</summary>
    public void DeleteDirectory(string path);

    /// <summary>Renames a file or a directory atomically. A file replaces an existing file of the new name; the new
    /// name of a directory must be unused.</summary>
    public void Rename(string from, string to);

    /// <summary>Syncs a directory, which makes created, renamed and deleted names durable.</summary>
    /// <exception cref="SyncFailedException">The sync failed: the process must end.</exception>
    public void SyncDirectory(string path);

    /// <summary>Returns the full paths of the files, in ordinal order; empty if the directory is missing.</summary>
    public IReadOnlyList<string> Files(string directory);

    /// <summary>Like <see cref="Files"/>, but returns the subdirectories.</summary>
    public IReadOnlyList<string> Directories(string directory);
}

/// <summary>An open file with positioned reads and writes.</summary>
public interface IStorageFile : IDisposable
{
    public string Path { get; }

    public long Length { get; }

    /// <summary>Reads until the buffer is full or the file ends.</summary>
    /// <returns>The number of bytes read; less than the buffer's length only at the end of the file.</returns>
    public int Read(long offset, Span<byte> into);

    /// <summary>Returns the whole file without copying it. The caller must not write to the memory, or to the file
    /// before it has disposed of the result.</summary>
    /// <returns>Null if that is not possible; the caller then uses <see cref="Read"/>.</returns>
    public IMemoryOwner<byte>? TryMap() => null;

    /// <summary>Asks the system to drop a range from its cache, so that the next read checks the disk.</summary>
    public void Evict(long offset, long length)
    {
    }

    /// <summary>Writes all bytes. They are durable after the next <see cref="Sync"/>.</summary>
    /// <exception cref="StorageFullException">The disk has no room.</exception>
    public void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Truncates the file, or extends it with zeros.</summary>
    public void SetLength(long bytes);

    /// <summary>Makes the file's content and length durable.</summary>
    /// <exception cref="SyncFailedException">The content on disk is unknown: the process must end.</exception>
    public void Sync();
}
