using System.Runtime.InteropServices;

namespace TimeMachine.Local;

/// <summary>The platforms on which a node runs. The package has SQLite only for these.</summary>
/// <remarks><c>TimeMachine.Local.targets</c> has the same list for its warning.</remarks>
internal static class SupportedPlatform
{
    /// <summary>Refuses to start a node from this process if the node could not run.</summary>
    /// <exception cref="IOException">The platform is not supported. Callers report it like a missing program.
    /// </exception>
    public static void Require()
    {
        var isKnownSystem = OperatingSystem.IsLinux() || OperatingSystem.IsWindows() || OperatingSystem.IsMacOS();
        Require(RuntimeInformation.RuntimeIdentifier, isKnownSystem, RuntimeInformation.ProcessArchitecture);
    }

    public static void Require(string platform, bool isKnownSystem, Architecture architecture)
    {
        if (!isKnownSystem || architecture is not (Architecture.X64 or Architecture.Arm64))
        {
            throw new IOException(
                $"A node cannot run on {platform}. It needs a 64-bit process (x64 or arm64) on Linux, Windows or "
                + "macOS. Run the program as such a process, or run a shared node elsewhere and set "
                + "TimeMachine:Urls.");
        }
    }
}
