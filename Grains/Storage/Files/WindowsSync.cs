using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace TimeMachine.Storage.Files;

/// <summary>Syncs on Windows. .NET cannot open a directory, and ignores a refused sync of a file.</summary>
internal static class WindowsSync
{
    /// <summary>A sync needs this right or the right to add files. Users have only this one in a drive's root.
    /// </summary>
    private const uint AddSubdirectory = 0x4;

    /// <summary>The flag without which a directory cannot be opened.</summary>
    private const uint BackupSemantics = 0x0200_0000;

    private const int InvalidFunction = 1;
    private const int NotSupported = 50;

    /// <exception cref="SyncFailedException">The system reported an error.</exception>
    public static void SyncFile(SafeFileHandle handle, string path)
    {
        if (!FlushFileBuffers(handle))
        {
            throw Failure(Marshal.GetLastPInvokeError(), $"sync of '{path}' failed");
        }
    }

    /// <exception cref="SyncFailedException">The directory cannot be opened, or the sync failed.</exception>
    public static void SyncDirectory(string path)
    {
        const FileShare share = FileShare.ReadWrite | FileShare.Delete;
        using var handle = CreateFileW(LongFormOf(path), AddSubdirectory, share, 0, FileMode.Open, BackupSemantics, 0);
        if (handle.IsInvalid)
        {
            throw Failure(Marshal.GetLastPInvokeError(), $"directory '{path}' cannot be opened");
        }

        SyncFile(handle, path);
    }

    /// <summary>Without the prefix, a path is limited to 260 characters.</summary>
    private static string LongFormOf(string path) =>
        Path.GetFullPath(path) is var full && full is [_, ':', ..] ? @"\\?\" + full : full;

    private static SyncFailedException Failure(int error, string text) =>
        new($"{text}: error {error}, {Marshal.GetPInvokeErrorMessage(error)}")
        {
            IsUnsupported = error is InvalidFunction or NotSupported,
        };

    [DllImport("kernel32", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern bool FlushFileBuffers(SafeFileHandle file);

    [DllImport("kernel32", CharSet = CharSet.Unicode, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern SafeFileHandle CreateFileW(
        string path, uint access, FileShare share, nint security, FileMode mode, uint flags, nint template);
}
