using System.Globalization;
using System.Text.RegularExpressions;

namespace TimeMachine.Chaos;

/// <summary>Finds the commands in the Markdown of the user manual.</summary>
internal static partial class ManualPages
{
    /// <summary>These need the engines of <c>tests/Deployment</c>, or the application of
    /// <c>MoveToClusterTests</c> or <c>ProductionGuideTests</c>.</summary>
    private static readonly string[] ForOtherRuns =
    [
        "docs/container.md", "docs/kubernetes.md", "docs/local-node.md",
        "docs/guide/production.md", "docs/guide/damage.md",
    ];

    /// <summary>The folders of <c>docs</c> that are not a part of the user manual.</summary>
    private static readonly string[] OtherFolders = ["adr", "develop", "formats", "samples", "site"];

    /// <summary>Returns the commands of the README, and then those of the pages in the order of the index.</summary>
    /// <exception cref="InvalidDataException">A command is in a place where it would not be run.</exception>
    public static List<ManualCommand> Read(string root)
    {
        var index = File.ReadAllText(Path.Combine(root, "docs", "README.md"));
        var pages = Directory.GetFiles(Path.Combine(root, "docs"), "*.md", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/'))
            .Where(static page => !OtherFolders.Contains(page.Split('/')[1]))
            .Except(ForOtherRuns)
            .Concat(["deploy/Cli/README.md", "CHANGELOG.md", "SECURITY.md"])
            .OrderBy(page => index.IndexOf($"({LinkFromIndex(page)})", StringComparison.Ordinal))
            .ThenBy(static page => page, StringComparer.Ordinal).Prepend("README.md");
        return [.. pages.SelectMany(page => CommandsOf(page, File.ReadAllText(Path.Combine(root, page))))];
    }

    private static string LinkFromIndex(string page) =>
        page.StartsWith("docs/", StringComparison.Ordinal) ? page["docs/".Length..] : $"../{page}";

    private static IEnumerable<ManualCommand> CommandsOf(string page, string text)
    {
        var prose = Block().Replace(text, "");
        if (Command().Match(Code().Replace(prose, "")) is { Success: true } stray)
        {
            throw new InvalidDataException($"{page}: '{stray.Value}' is not marked as code.");
        }

        var inline = Code().Matches(prose).Select(static code => code.Groups["code"].Value.ReplaceLineEndings(" "))
            .Where(static code => Command().IsMatch(code) && !Script().IsMatch(code))
            .Select(code => new ManualCommand(page, code) { IsInline = true });
        return Block().Matches(text).SelectMany(block => CommandsOf(page, block)).Concat(inline);
    }

    // A block with one of our commands is run whole, because its other lines prepare that command.
    private static List<ManualCommand> CommandsOf(string page, Match block)
    {
        var body = block.Groups["body"].Value.Replace("\\\n", "", StringComparison.Ordinal);
        var lines = JsonArgument().Replace(body, static json => json.Value.ReplaceLineEndings(" "))
            .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (!Array.Exists(lines, static line => Command().IsMatch(line) || Script().IsMatch(line)))
        {
            return [];
        }

        // This run does not have the application that the reader of the guide has written.
        if (Array.Exists(lines, static line => ApplicationRequest().IsMatch(line)))
        {
            return [];
        }

        if (block.Groups["language"].Value is not ("" or "sh"))
        {
            throw new InvalidDataException($"{page}: the block with '{lines[0]}' is not marked as shell.");
        }

        var commands = lines.Select(line => new ManualCommand(page, line)).ToList();
        if (block.Groups["status"] is { Success: true } status)
        {
            commands[^1] = commands[^1] with
            {
                Status = int.Parse(status.Value, CultureInfo.InvariantCulture),
                Response = block.Groups["response"].Value,
            };
        }

        return commands;
    }

    [GeneratedRegex(
        @"^ *```(?<language>[^\n]*)\n(?<body>.*?)^ *```$(\n\n```json (?<status>\d+)\n(?<response>.*?)^```$)?",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex("^curl (-X [A-Z]+ )?'?localhost:5000/")]
    private static partial Regex ApplicationRequest();

    [GeneratedRegex("--json '[^']*'")]
    private static partial Regex JsonArgument();

    [GeneratedRegex("`(?<code>[^`]+)`")]
    private static partial Regex Code();

    [GeneratedRegex(@"(?<=^|[\s(;|])((deploy/)?tm +[a-z-]|curl +[^\d\s])\S*")]
    private static partial Regex Command();

    [GeneratedRegex(@"^deploy/[a-z-]+\.sh")]
    private static partial Regex Script();
}
