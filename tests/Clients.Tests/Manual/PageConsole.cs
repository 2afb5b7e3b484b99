using System.Text;

namespace TimeMachine.Clients.Tests.Manual;

/// <summary>Collects what an example of the manual prints. A test names it <c>Console</c>, so that the page can quote
/// the test's code, and tests that run in parallel share no output.</summary>
internal sealed class PageConsole
{
    private readonly StringBuilder _printed = new();

    /// <param name="page">The page's path within <c>docs</c>.</param>
    public static string TextOf(string page) => File.ReadAllText(Path.Combine(FindRepository(), "docs", page));

    public void WriteLine(string line) => _printed.Append(line).Append('\n');

    /// <summary>Returns the lines since the previous call, and forgets them.</summary>
    public string[] TakeLines()
    {
        var lines = _printed.ToString().Split('\n')[..^1];
        _printed.Clear();
        return lines;
    }

    /// <summary>Asserts that a page has a block with exactly the lines since the previous call.</summary>
    public void ShouldBeShownOn(string page)
    {
        var block = $"```text\n{string.Join('\n', TakeLines())}\n```";

        Assert.True(TextOf(page).Contains(block, StringComparison.Ordinal), $"{page} lacks this block:\n{block}");
    }

    private static string FindRepository()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "TimeMachine.sln")))
        {
            folder = folder.Parent ?? throw new DirectoryNotFoundException("No solution above the tests.");
        }

        return folder.FullName;
    }
}
