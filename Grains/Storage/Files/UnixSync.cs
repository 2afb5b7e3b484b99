using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace TimeMachine.Storage.Files;

/// <summary>Syncs by direct system calls, because .NET's methods ignore the errors that the system reports.</summary>
internal static unsafe class UnixSync
{
    private const int InterruptedErrno = 4;
    private const int InvalidErrno = 22;
    private const int SystemFilesErrno = 23;
    private const int ProcessFilesErrno = 24;
    private const int FullSyncOnMac = 51;
    private const int OpenTriesMax = 1_000;
    private const int OpenPauseMs = 10;
    private static readonly int UnsupportedErrno = OperatingSystem.IsMacOS() ? 45 : 95;
    private static readonly delegate* unmanaged[Cdecl]<int, int> FileSync = Find("fdatasync", "fsync");
    private static readonly delegate* unmanaged[Cdecl]<int, int> DirectorySync = Find("fsync", "fsync");
    private static readonly delegate* unmanaged[Cdecl]<byte*, int, int, int> OpenFile =
        (delegate* unmanaged[Cdecl]<byte*, int, int, int>)Export("open");

    private static readonly delegate* unmanaged[Cdecl]<int, int> CloseFile = Find("close", "close");
    private static readonly delegate* unmanaged[Cdecl]<int, int, int> ControlFile =
        (delegate* unmanaged[Cdecl]<int, int, int>)Export("fcntl");

    /// <summary>Syncs a file's data, and the metadata that is needed to read it.</summary>
    /// <exception cref="SyncFailedException">The system reported an error.</exception>
    public static void SyncFile(SafeFileHandle handle, string path)
    {
        var isAdded = false;
        try
        {
            handle.DangerousAddRef(ref isAdded);
            Check(FileSync, (int)handle.DangerousGetHandle(), path);
        }
        finally
        {
            if (isAdded)
            {
                handle.DangerousRelease();
            }
        }
    }

    /// <exception cref="SyncFailedException">The directory cannot be opened, or the sync failed.</exception>
    public static void SyncDirectory(string path)
    {
        var descriptor = OpenDirectory(path, out var errno);
        for (var tries = 1; errno is ProcessFilesErrno or SystemFilesErrno && tries < OpenTriesMax; tries++)
        {
            // Running out of file descriptors is not a disk fault, so try again.
            Thread.Sleep(OpenPauseMs);
            descriptor = OpenDirectory(path, out errno);
        }

        if (descriptor < 0)
        {
            throw new SyncFailedException(
                $"directory '{path}' cannot be opened: {errno}, {Marshal.GetPInvokeErrorMessage(errno)}");
        }

        try
        {
            Check(DirectorySync, descriptor, path);
        }
        finally
        {
            CloseFile(descriptor);
        }
    }

    private static int OpenDirectory(string path, out int errno)
    {
        fixed (byte* name = System.Text.Encoding.UTF8.GetBytes(path + '\0'))
        {
            var descriptor = OpenFile(name, 0, 0);
            errno = descriptor < 0 ? Marshal.GetLastSystemError() : 0;
            return descriptor;
        }
    }

    private static void Check(delegate* unmanaged[Cdecl]<int, int> sync, int descriptor, string path)
    {
        // On macOS, only F_FULLFSYNC empties the drive's cache: see its fsync(2). Network file systems lack it.
        var isFull = OperatingSystem.IsMacOS();
        while ((isFull ? ControlFile(descriptor, FullSyncOnMac) : sync(descriptor)) != 0)
        {
            var errno = Marshal.GetLastSystemError();
            if (isFull && errno == UnsupportedErrno)
            {
                isFull = false;
            }
            else if (errno != InterruptedErrno)
            {
                throw new SyncFailedException(
                    $"sync of '{path}' failed: error {errno}, {Marshal.GetPInvokeErrorMessage(errno)}")
                {
                    IsUnsupported = errno == InvalidErrno || errno == UnsupportedErrno,
                };
            }
        }
    }

    private static delegate* unmanaged[Cdecl]<int, int> Find(string name, string other) =>
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), name, out var address)
            ? (delegate* unmanaged[Cdecl]<int, int>)address
            : (delegate* unmanaged[Cdecl]<int, int>)Export(other);

    // Looks the function up through the main program, so that a preloaded library (fault injection) can replace libc's.
    private static nint Export(string name) => NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name);
}
