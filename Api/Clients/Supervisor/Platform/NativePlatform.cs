using System.Runtime.InteropServices;
using System.Text;

namespace TimeMachine.Local;

/// <summary>Decides whether the native node can run here. Elsewhere, the node runs on the application's runtime.
/// </summary>
internal static class NativePlatform
{
    private const int MayExecute = 1;

    /// <summary>The native node needs the symbols of the glibc that it was linked with.</summary>
    private static readonly Version GlibcMin = new(2, 34);

    private delegate nint ReadText();

    /// <summary>A zip file can lose the program's mode, and a mount can forbid its execution.</summary>
    public static bool CanRun(string program) => OperatingSystem.IsWindows()
        ? File.Exists(program)
        : Access(Encoding.UTF8.GetBytes(program + '\0'), MayExecute) == 0
            && (!OperatingSystem.IsLinux() || FindGlibc() >= GlibcMin);

    [DllImport("libc", EntryPoint = "access")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Access(byte[] path, int mode);

    /// <returns>Null with another C library, such as musl.</returns>
    private static Version? FindGlibc() =>
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "gnu_get_libc_version", out var function)
            ? Version.Parse(Marshal.PtrToStringUTF8(Marshal.GetDelegateForFunctionPointer<ReadText>(function)())!)
            : null;
}
