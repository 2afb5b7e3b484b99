namespace TimeMachine.Tests;

/// <summary>Adds logs to the output of the current test. A run prints that output if the test fails.</summary>
internal static class TestOutput
{
    private const int LinesMax = 100;
    private const int LineLengthMax = 500;

    /// <summary>Keeps the last lines of a log. Outside a test, it does nothing.</summary>
    public static void Keep(string title, IEnumerable<string> log)
    {
        var lines = log.TakeLast(LinesMax).Select(static line => line[..Math.Min(line.Length, LineLengthMax)]);
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', [$"-- {title}", .. lines]));
    }

    /// <summary>Keeps the log in a node's directory.</summary>
    public static void KeepNodeLog(string directory) =>
        Keep(directory, File.ReadLines(Path.Combine(directory, "node.log")));

    /// <summary>Keeps the log of each node below a directory. The nodes must have ended.</summary>
    public static void KeepNodeLogs(string directory)
    {
        foreach (var path in Directory.GetFiles(directory, "node.log", SearchOption.AllDirectories))
        {
            KeepNodeLog(Path.GetDirectoryName(path)!);
        }
    }
}
