using System.Text.RegularExpressions;
using TimeMachine.Silo.Tests;

namespace TimeMachine.Chaos.Tests;

/// <summary>Each test and each chaos run belongs to a job of a workflow.</summary>
public sealed class CiTests
{
    private const string LongParts = @"^part_(?<name>\w+)\(\)";
    private const string RunParts = @"^all_parts=\(((?<name>\w+)[ )])+$";

    [Fact]
    public void Every_chaos_run_is_in_a_part_of_the_long_runs()
    {
        var parts = string.Concat(Find(Read(".ci/long"), @"^part_\w+\(\) \{\n(?<name>( .*\n)+)\}"));

        var started = Find(parts, @"^ +(chaos_runs|check Chaos|upgrade_from \S+)( (?<name>[a-z][a-z-]*))+");

        Assert.Equal(Runs.All.Keys.Order(StringComparer.Ordinal), started);
    }

    [Fact]
    public void The_long_run_of_the_manual_can_read_every_page() =>
        Assert.Contains(ManualPages.Read(Repository.Root), static command => command.Page == "docs/jobs.md");

    [Theory]
    [InlineData(".ci/long", LongParts, "long.yml", "tests/README.md")]
    [InlineData(".ci/run", RunParts, "ci.yml", "CONTRIBUTING.md")]
    public void Every_part_is_a_job_of_its_workflow_and_is_documented(
        string script, string pattern, string workflow, string page)
    {
        var parts = Find(Read(script), pattern);

        var jobs = Find(
            Read($".github/workflows/{workflow}"), $@"part: \[(\s*(?<name>\w+),?)+\]|run: {script} (?<name>\w+)");

        Assert.NotEmpty(parts);
        Assert.Equal(parts, jobs);
        Assert.Empty(parts.Except(Find(Read(page), @"^\| `(?<name>\w+)` \|")));
    }

    /// <summary>Another way to skip would go unnoticed in the basic suite, on a machine that has everything.</summary>
    [Fact]
    public void Tests_are_skipped_only_through_the_suite()
    {
        var files = Directory.GetFiles(Path.Combine(Repository.Root, "tests"), "*.cs", SearchOption.AllDirectories);

        var skipping = files.Where(file => Regex.IsMatch(File.ReadAllText(file), @"Assert\.Skip|Skip(When|Unless) ="));

        Assert.Equal(["Suite.cs"], skipping.Select(Path.GetFileName));
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(Repository.Root, path));

    /// <summary>Returns the distinct texts that the group "name" captures, in ordinal order.</summary>
    private static List<string> Find(string text, string pattern) =>
    [
        .. Regex.Matches(text, pattern, RegexOptions.Multiline)
            .SelectMany(match => match.Groups["name"].Captures)
            .Select(capture => capture.Value)
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];
}
