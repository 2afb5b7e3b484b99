using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;

namespace TimeMachine.Storage.Files;

/// <summary>Reads and writes the file that identifies a node's disk, in the node's data directory.</summary>
public static class IdentityFile
{
    private const string Name = "identity";
    private const string Unfinished = ".new";
    private const int BytesMax = 64;

    /// <summary>Returns the identity; null if the file is missing or damaged. <paramref name="exists"/> is true for a
    /// damaged file too.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static NodeIdentity? Read(IFileSystem files, string directory, out bool exists)
    {
        ArgumentNullException.ThrowIfNull(files);
        var path = Path.Combine(directory, Name);
        exists = files.FileExists(path);
        if (!exists)
        {
            return null;
        }

        Span<byte> bytes = stackalloc byte[BytesMax];
        using var file = files.Open(path, FileOpening.Read);
        try
        {
            return NodeIdentity.Decode(bytes[..file.Read(0, bytes)]);
        }
        catch (IOException error) when (BadSector.IsCauseOf(error))
        {
            // The caller treats the file as damaged, which deletes nothing.
            return null;
        }
    }

    /// <summary>Writes the identity atomically and durably.</summary>
    /// <exception cref="StorageFullException">The disk has no room; the previous identity remains.</exception>
    public static void Write(IFileSystem files, string directory, NodeIdentity identity)
    {
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(identity);
        files.CreateDirectory(directory);
        var path = Path.Combine(directory, Name);
        var isFirst = !files.FileExists(path);
        try
        {
            using (var file = files.Open(path + Unfinished, FileOpening.Create))
            {
                file.Write(0, identity.Encode());
                file.Sync();
            }

            files.Rename(path + Unfinished, path);
        }
        catch (StorageFullException)
        {
            files.DeleteFile(path + Unfinished);
            throw;
        }

        files.SyncDirectory(directory);
        if (isFirst)
        {
            // Syncs the parent too: a crash must not remove the directory together with the identity.
            files.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(directory))!);
        }
    }
}
