using System.CommandLine;
using TimeMachine.Cli;
using TimeMachine.Cli.Shell;

namespace TimeMachine.Architecture.Tests;

/// <summary>A change of a public name shows in review, and no old name stays as an alias.</summary>
public sealed class PublicNameTests
{
    private const string Snapshot = "tests/Architecture.Tests/public-names.txt";

    [Fact]
    public void The_snapshot_has_the_public_members_and_the_commands_of_tm()
    {
        using var session = new Session(new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null, _ => null));
        string[] lines = [.. PublicMembers.Lines(), "# tm", .. LinesOf(Tm.CreateRoot(session), "tm")];
        var today = string.Join('\n', lines) + "\n";

        if (Environment.GetEnvironmentVariable("UPDATE_SNAPSHOT") == "1")
        {
            File.WriteAllText(Path.Combine(Repository.Root, Snapshot), today);
        }

        Assert.True(
            today == Repository.Text(Snapshot),
            "A public name has changed. If that is meant, run this test with UPDATE_SNAPSHOT=1, and review the diff.");
    }

    [Fact]
    public void No_file_keeps_a_deprecated_name() => Assert.Empty(SourceFile.All
        .Where(file => file.Path.Contains("Deprecated", StringComparison.Ordinal)
            || file.Root.DescendantTokens().Any(token => token.Text is "Obsolete" or "ObsoleteAttribute"))
        .Select(file => file.Path));

    private static IEnumerable<string> LinesOf(Command command, string path) =>
    [
        path + string.Concat(command.Arguments.Select(argument => $" <{argument.Name}>")),
        .. command.Options.Select(LineOf).Order(StringComparer.Ordinal),
        .. command.Subcommands.SelectMany(child => LinesOf(child, $"{path} {child.Name}")),
    ];

    private static string LineOf(Option option) =>
        "  " + string.Join(", ", option.Aliases.Order(StringComparer.Ordinal).Prepend(option.Name))
        + (option.HelpName is null ? "" : $" <{option.HelpName}>")
        + (option.Required ? " (required)" : "");
}
