using System.Diagnostics;
using System.Runtime.InteropServices;

namespace TimeMachine.Local;

/// <summary>Finds the node among the files of this program, and a runtime for it.</summary>
internal static class NodeProgram
{
    private const string Local = "TimeMachine.LocalNode";
    private const string Silo = "TimeMachine.Silo";

    private static string Suffix => OperatingSystem.IsWindows() ? ".exe" : "";

    /// <summary>The package's targets copy the node to this folder.</summary>
    private static string PackageFolder => Path.Combine(AppContext.BaseDirectory, "time-machine-node");

    private static string Platform
    {
        get
        {
            var architecture = RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant();
            if (OperatingSystem.IsWindows())
            {
                return $"win-{architecture}";
            }

            return OperatingSystem.IsMacOS() ? $"osx-{architecture}" : $"linux-{architecture}";
        }
    }

    /// <exception cref="IOException">The node is missing, or cannot run on this machine.</exception>
    public static ProcessStartInfo CreateStart(NodePurpose purpose)
    {
        SupportedPlatform.Require();
        var name = purpose == NodePurpose.Cluster ? Silo : Local;
        var folder = FindFolder(name);
        var start = new ProcessStartInfo();

        // A developer's variables may name the SQL database of a real cluster.
        Remove(start, ["TIMEMACHINE_"], except: []);

        var ownRuntime = Path.Combine(PackageFolder, "runtime");
        var native = Path.Combine(folder, "native", name + Suffix);
        if (NativePlatform.CanRun(native))
        {
            start.FileName = native;
        }
        else if (Directory.Exists(ownRuntime))
        {
            // The application is self-contained.
            Remove(start, ["DOTNET_ROOT"], except: []);
            start.Environment["DOTNET_ROOT"] = ownRuntime;
            start.FileName = MakeExecutable(Path.Combine(folder, name + Suffix));
        }
        else if (File.Exists(Path.Combine(folder, "System.Private.CoreLib.dll")))
        {
            // This is tm in the archive of a release.
            start.FileName = MakeExecutable(Path.Combine(folder, name + Suffix));
        }
        else
        {
            start.FileName = FindDotnet();
            start.ArgumentList.Add(Path.Combine(folder, name + ".dll"));
        }

        return start;
    }

    /// <summary>Removes variables by the start of their names.</summary>
    public static void Remove(ProcessStartInfo start, string[] prefixes, string[] except)
    {
        foreach (var name in start.Environment.Keys.ToList())
        {
            if (StartsWithAny(name, prefixes) && !StartsWithAny(name, except))
            {
                start.Environment.Remove(name);
            }
        }
    }

    /// <summary>A zip file or an artifact of a build can lose the modes of its files. Users usually make only the
    /// application executable again.</summary>
    private static string MakeExecutable(string program)
    {
        if (OperatingSystem.IsWindows() || File.GetUnixFileMode(program).HasFlag(UnixFileMode.UserExecute))
        {
            return program;
        }

        try
        {
            // Each class of users that may read the file may then run it.
            var mode = (int)File.GetUnixFileMode(program);
            File.SetUnixFileMode(program, (UnixFileMode)(mode | ((mode & 0b100_100_100) >> 2)));
            return program;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                "The node's program is not executable, and this user cannot change that. Run: "
                    + ShellCommand.Of($"chmod +x {program}"),
                error);
        }
    }

    private static bool StartsWithAny(string name, string[] prefixes) =>
        Array.Exists(prefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static string FindFolder(string name)
    {
        string[] folders =
        [
            Path.Combine(PackageFolder, Platform), Path.Combine(PackageFolder, "portable"), AppContext.BaseDirectory,
        ];
        return Array.Find(folders, folder => File.Exists(Path.Combine(folder, name + ".dll")))
            ?? throw new FileNotFoundException(
                $"The node's program is not in '{PackageFolder}'. Deploy all files that 'dotnet publish' writes, and "
                + "do not exclude the build assets of the package TimeMachine.Local.");
    }

    /// <summary>Prefers the installation that runs this program to the one in <c>PATH</c>.</summary>
    private static string FindDotnet()
    {
        var installation = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..");
        var own = Path.GetFullPath(Path.Combine(installation, "dotnet" + Suffix));
        return File.Exists(own) ? own : "dotnet";
    }
}
