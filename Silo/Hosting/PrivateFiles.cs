using System.Runtime.InteropServices;

namespace TimeMachine.Silo.Hosting;

/// <summary>Hides a node's files from other users of the machine: they contain jobs and signing secrets.</summary>
internal static class PrivateFiles
{
    private const uint GroupAndOthers = 0b000_111_111;

    /// <summary>From now on, new files of this process have mode 0600, and new directories 0700. On Windows, the
    /// directory decides.</summary>
    public static void Begin()
    {
        if (!OperatingSystem.IsWindows())
        {
            _ = SetMask(GroupAndOthers);
        }
    }

    [DllImport("libc", EntryPoint = "umask")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint SetMask(uint mask);
}
