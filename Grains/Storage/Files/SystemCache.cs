using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace TimeMachine.Storage.Files;

/// <summary>Drops parts of a file from Linux's page cache. Does nothing on other systems.</summary>
internal static unsafe class SystemCache
{
    private const int DontNeed = 4;

    private static readonly delegate* unmanaged[Cdecl]<int, long, long, int, int> Advise =
        OperatingSystem.IsLinux() && Environment.Is64BitProcess
            && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "posix_fadvise", out var address)
            ? (delegate* unmanaged[Cdecl]<int, long, long, int, int>)address
            : null;

    /// <summary>The call is only advice, so its result is ignored. The handle must stay open.</summary>
    public static void Evict(SafeFileHandle handle, long offset, long length)
    {
        if (Advise is not null)
        {
            _ = Advise((int)handle.DangerousGetHandle(), offset, length, DontNeed);
        }
    }
}
