using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Grains.Offline;

/// <summary>Read-only commands for a node's log. The node need not be running. Each returns its exit status: 0 if the
/// log is intact, 1 if it is damaged or missing.</summary>
public static class LogCommands
{
    /// <summary>Prints the segments and groups of the log.</summary>
    public static int Inspect(string directory, TextWriter output) => Run(LogInspector.Inspect, directory, output);

    /// <summary>Checks every byte of the log, and prints each damaged place.</summary>
    public static int Verify(string directory, TextWriter output) => Run(LogInspector.Verify, directory, output);

    private static int Run(Func<IFileSystem, string, TextWriter, bool> check, string directory, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(output);
        if (!Directory.Exists(directory))
        {
            output.WriteLine($"There is no directory {Path.GetFullPath(directory)}.");
            return 1;
        }

        return check(RealFileSystem.EndingTheProcess(), directory, output) ? 0 : 1;
    }
}
