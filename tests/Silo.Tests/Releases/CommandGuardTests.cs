using System.CommandLine;
using System.CommandLine.Completions;
using TimeMachine.Cli;
using TimeMachine.Cli.Shell;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>Compares the commands of tm with each release.</summary>
public sealed class CommandGuardTests : IDisposable
{
    private const string Required = " required";
    private readonly Session _session = new(new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null, _ => null));
    private readonly RootCommand _root;

    public CommandGuardTests() => _root = Tm.CreateRoot(_session);

    private Command CreateJob => _root.Subcommands.Single(command => command.Name == "job")
        .Subcommands.Single(command => command.Name == "create");

    public void Dispose() => _session.Dispose();

    [Theory]
    [MemberData(nameof(Release.Names), MemberType = typeof(Release))]
    public void Every_command_argument_and_option_of_a_release_is_there(string release) =>
        Release.AssertKept(FindBreaks(release));

    [Fact]
    public void A_removed_command_argument_or_option_is_found()
    {
        _root.Subcommands.Remove(_root.Subcommands.Single(command => command.Name == "demo"));
        CreateJob.Arguments.RemoveAt(1);
        CreateJob.Options.Remove(CreateJob.Options.Single(option => option.Name == "--mode"));

        Assert.Superset(
            new HashSet<string>
            {
                "tm demo", "tm job create argument 2", "tm job create --mode", "tm job create --mode=at_most_once",
            },
            FindBreaks("d12d3968").ToHashSet());
    }

    [Fact]
    public void An_option_that_has_become_required_is_found()
    {
        CreateJob.Options.Single(option => option.Name == "--id").Required = true;

        Assert.Equal(["tm job create --id required"], FindBreaks("d12d3968"));
    }

    private IEnumerable<string> FindBreaks(string name)
    {
        var release = new Release(name);
        var released = release.Lines("tm.txt").ToLookup(IsDemand);
        var today = FactsOf(_root, "tm").ToLookup(IsDemand);
        var demands = today[true].Except(released[true])
            .Where(demand => released[false].Contains(demand[..demand.IndexOf(" -", StringComparison.Ordinal)]));
        return release.WithoutSuperseded(released[false].Except(today[false]).Concat(demands));
    }

    private static bool IsDemand(string fact) => fact.EndsWith(Required, StringComparison.Ordinal);

    /// <summary>Aliases and hidden names count, so a deprecated name need not appear in the help.</summary>
    private static IEnumerable<string> FactsOf(Command command, string path) =>
    [
        path,
        .. command.Arguments.Select((_, index) => $"{path} argument {index + 1}"),
        .. command.Options.SelectMany(option => option.Aliases.Append(option.Name)
            .SelectMany(name => FactsOf(option, $"{path} {name}"))),
        .. command.Subcommands.SelectMany(child => child.Aliases.Append(child.Name)
            .SelectMany(name => FactsOf(child, $"{path} {name}"))),
    ];

    private static IEnumerable<string> FactsOf(Option option, string path) =>
    [
        path,
        .. option.Required ? [path + Required] : Array.Empty<string>(),
        .. option.GetCompletions(CompletionContext.Empty).Select(item => item.Label)
            .Concat(option.HelpName?.Split('|') ?? []).Select(word => $"{path}={word}"),
    ];
}
