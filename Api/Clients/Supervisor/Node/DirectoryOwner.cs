using System.Formats.Tar;
using System.IO.Enumeration;
using System.Runtime.InteropServices;
using System.Text;

namespace TimeMachine.Local;

/// <summary>The user to whom a local node's files belong, for a process of root. That user could not open the files
/// that root creates.</summary>
/// <remarks>On Windows, new files inherit the directory's access list.</remarks>
internal sealed class DirectoryOwner(string path, int user, int group)
{
    private const int ReadAndWrite = 0b110;
    private const int NoSuchFile = 2;
    private const int AccessDenied = 13;
    private const int ReadOnlyFileSystem = 30;

    /// <summary>Returns null unless this process is root's, and the node is another user's.</summary>
    /// <exception cref="IOException">The directory contains a link.</exception>
    public static DirectoryOwner? FindIfOther(LocalDirectory directory)
    {
        if (OperatingSystem.IsWindows() || !Environment.IsPrivilegedProcess)
        {
            return null;
        }

        // The directory itself may be a volume that belongs to root.
        var (user, group) = OwnerOf(Path.Combine(directory.FullPath, NodeFolder.FirstNode));
        if (user == 0)
        {
            return null;
        }

        // Root must not read, write or give away the target of another user's link.
        return List(directory.FullPath).FirstOrDefault(IsLink) is { } link
            ? throw new IOException($"'{link}' is a link. Run this program as the user {user}, not as root.")
            : new DirectoryOwner(directory.FullPath, user, group);
    }

    /// <summary>Returns a sentence if this user may not use a file of the directory, or else an empty text.</summary>
    public static string DescribeForbidden(LocalDirectory directory)
    {
        try
        {
            return !OperatingSystem.IsWindows() && List(directory.FullPath).FirstOrDefault(IsForbidden) is { } file
                ? $"The user {Environment.UserName} may not write to '{file}'. Give that user all files of the "
                    + "directory, with 'chown -R' and 'chmod -R u+rwX'. "
                : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The caller reports the error that has led to this check.
            return "";
        }
    }

    public static bool IsLink(string entry) => new FileInfo(entry).LinkTarget is not null;

    /// <summary>Gives the owner everything in the directory, including what a killed process of root has left.
    /// </summary>
    public void ReturnFiles()
    {
        foreach (var entry in List(path))
        {
            Return(entry);
        }
    }

    public void Return(string file)
    {
        if (ChangeOwner(Native(file), user, group) != 0
            && Marshal.GetLastPInvokeError() is not (NoSuchFile or ReadOnlyFileSystem) and var error)
        {
            throw new IOException(
                $"'{file}' could not be given to the user {user}: {Marshal.GetPInvokeErrorMessage(error)}. "
                + "Run: " + ShellCommand.Of($"chown -R {$"{user}:{group}"} {path}"));
        }
    }

    /// <summary>Lists all entries below a directory. It follows no links.</summary>
    private static FileSystemEnumerable<string> List(string directory)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 };
        return new(directory, static (ref entry) => entry.ToFullPath(), options)
        {
            ShouldIncludePredicate = static (ref entry) => entry.FileName is not "lost+found",
            ShouldRecursePredicate = static (ref entry) =>
                entry.FileName is not "lost+found" && !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        };
    }

    private static bool IsForbidden(string entry) =>
        Access(Native(entry), ReadAndWrite) != 0 && Marshal.GetLastPInvokeError() == AccessDenied;

    /// <summary>.NET reveals the owner of a file only in the entry of an archive.</summary>
    private static (int User, int Group) OwnerOf(string folder)
    {
        using var archive = new MemoryStream();
        using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            writer.WriteEntry(folder, NodeFolder.FirstNode);
        }

        archive.Position = 0;
        using var reader = new TarReader(archive);
        var entry = reader.GetNextEntry()!;
        return (entry.Uid, entry.Gid);
    }

    private static byte[] Native(string file) => Encoding.UTF8.GetBytes(file + '\0');

    [DllImport("libc", EntryPoint = "lchown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ChangeOwner(byte[] path, int user, int group);

    [DllImport("libc", EntryPoint = "access", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Access(byte[] path, int mode);
}
