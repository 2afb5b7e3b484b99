using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Grains.Offline;

/// <summary>Read-only commands for a node's log. The node need not be running.</summary>
public static class LogCommands
{
    public const string Usage = """
        inspect DIRECTORY   prints the segments and groups of the node log in a directory
        verify DIRECTORY    checks every byte of it and names what is not as it was written; exit status 0 if nothing is
        """;

    /// <summary>Runs the command that the arguments name; returns null if there is no such command.</summary>
    /// <returns>The exit status: 0 if the log is intact, 1 if it is damaged or missing.</returns>
    public static int? Run(IReadOnlyList<string> args, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(args);
        if (args is not [("inspect" or "verify") and var verb, var directory])
        {
            return null;
        }

        if (!Directory.Exists(directory))
        {
            output.WriteLine($"There is no directory {Path.GetFullPath(directory)}.");
            return 1;
        }

        var files = RealFileSystem.EndingTheProcess();
        return StatusOf(verb == "inspect"
            ? LogInspector.Inspect(files, directory, output)
            : LogInspector.Verify(files, directory, output));
    }

    private static int StatusOf(bool isGood) => isGood ? 0 : 1;
}
