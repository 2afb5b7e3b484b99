using System.Runtime.InteropServices;

namespace TimeMachine.Local;

/// <summary>Decides whether the native node can run here. Elsewhere, the node runs on the application's runtime.
/// </summary>
internal static class NativePlatform
{
    /// <summary>The native node needs the symbols of the glibc that it was linked with.</summary>
    private static readonly Version GlibcMin = new(2, 34);

    private delegate nint ReadText();

    public static bool IsSupported() => !OperatingSystem.IsLinux() || FindGlibc() >= GlibcMin;

    /// <returns>Null with another C library, such as musl.</returns>
    private static Version? FindGlibc() =>
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "gnu_get_libc_version", out var function)
            ? Version.Parse(Marshal.PtrToStringUTF8(Marshal.GetDelegateForFunctionPointer<ReadText>(function)())!)
            : null;
}
