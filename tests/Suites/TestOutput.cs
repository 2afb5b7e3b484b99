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

    /// <summary>Keeps the log of each node below a directory.</summary>
    public static void KeepNodeLogs(string directory)
    {
        foreach (var path in Directory.GetFiles(directory, "node.log", SearchOption.AllDirectories))
        {
            Keep(Path.GetRelativePath(directory, path), File.ReadLines(path));
        }
    }
}
