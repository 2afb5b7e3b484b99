using System.Text.RegularExpressions;

namespace TimeMachine.Architecture.Tests;

public sealed partial class DocumentTests
{
    private static IEnumerable<(string Path, string Text)> Documents =>
        Repository.Files(".md").Select(path => (path, Repository.Text(path)));

    [Fact]
    public void Every_link_leads_to_a_file_and_its_heading()
    {
        var dead = Documents.SelectMany(document => DeadLinks(document.Path, document.Text)).ToList();

        Assert.True(dead.Count == 0, string.Join('\n', dead));
    }

    [Fact]
    public void Every_source_file_that_a_document_names_exists()
    {
        var names = Repository.Files(".cs").Select(path => "/" + path).ToList();

        var missing = from document in Documents
                      from Match match in SourceName().Matches(document.Text)
                      let name = "/" + match.Groups[1].Value
                      where !names.Exists(path => path.EndsWith(name, StringComparison.Ordinal))
                      select $"{document.Path}: {match.Groups[1].Value}";

        Assert.Empty(missing);
    }

    [Theory]
    [InlineData("ARCHITECTURE.md")]
    [InlineData("docs/develop/invariants.md")]
    public void Every_checked_rule_that_an_invariant_names_is_a_rule_of_the_checkers(string page)
    {
        var checkers = string.Concat(
            SourceFile.All.Where(file => file.IsUnder("tests/Simulation")).Select(file => file.Text));

        var named = CheckedRule().Matches(Repository.Text(page)).Select(match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(named);
        Assert.DoesNotContain(named, rule => !checkers.Contains($"\"{rule}\"", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_metric_that_a_document_names_is_measured()
    {
        var product = string.Concat(
            SourceFile.All.Where(file => !file.IsUnder("tests")).Select(file => file.Text));

        var named = from document in Documents
                    from Match match in Metric().Matches(document.Text)
                    select HistogramPart().Replace(match.Groups[1].Value, "");

        Assert.Contains("wheel_missed_total", named);
        Assert.DoesNotContain(named, metric => !product.Contains($"\"{metric}\"", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_script_that_a_document_names_is_in_deploy()
    {
        var scripts = Repository.Files(".sh").Select(path => Path.GetFileName(path)).ToList();

        var named = from document in Documents
                    from Match match in Script().Matches(document.Text)
                    select match.Groups[1].Value;

        Assert.Contains("create-cluster.sh", named);
        Assert.DoesNotContain(named, script => !scripts.Contains(script));
    }

    [Fact]
    public void Only_the_changelog_has_the_older_options_and_states() =>
        Assert.Equal(["CHANGELOG.md"], Documents.Where(file => OlderWord().IsMatch(file.Text)).Select(one => one.Path));

    [Fact]
    public void A_dead_link_is_found()
    {
        Assert.Equal(
            ["docs/adr/README.md: 0000-none.md"],
            DeadLinks("docs/adr/README.md", "[a](0000-none.md) [b](../errors/README.md) [c](https://a.org/x.md)"));
    }

    [Fact]
    public void A_link_to_a_missing_heading_is_found()
    {
        const string Text = """
            ## A job's `meta`, version 1
            ```
            # comment
            ```
            [a](#a-jobs-meta-version-1) [b](#comment) [c](ARCHITECTURE.md#invariants) [d](ARCHITECTURE.md#none)
            """;

        Assert.Equal(["a.md: #comment", "a.md: ARCHITECTURE.md#none"], DeadLinks("a.md", Text));
    }

    private static IEnumerable<string> DeadLinks(string path, string text) =>
        from Match match in Link().Matches(text)
        let link = match.Groups[1].Value
        where !link.Contains("://", StringComparison.Ordinal) && !HasTarget(link, path, text)
        select $"{path}: {link}";

    private static bool HasTarget(string link, string path, string text)
    {
        var parts = link.Split('#', 2);
        var file = Path.Combine(Repository.Root, Path.GetDirectoryName(path)!, parts[0]);
        return parts switch
        {
            ["", var anchor] => Anchors(text).Contains(anchor),
            [_, var anchor] => File.Exists(file) && Anchors(File.ReadAllText(file)).Contains(anchor),
            _ => Path.Exists(file),
        };
    }

    /// <summary>GitHub's anchor of a heading is in lower case, without punctuation, with hyphens for spaces.</summary>
    private static IEnumerable<string> Anchors(string text) =>
        from Match heading in Heading().Matches(Fenced().Replace(text, ""))
        select Punctuation().Replace(heading.Groups[1].Value, "").Replace(' ', '-').ToLowerInvariant();

    [GeneratedRegex(@"^#+ ([^\r\n]+)", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex("^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fenced();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex(@"--(meta|keep-delivered)(?![\w-])|--state (claimed|delivered)")]
    private static partial Regex OlderWord();

    [GeneratedRegex("(?<=_seconds)_(count|bucket|sum)$")]
    private static partial Regex HistogramPart();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\btimemachine_([a-z]+(?:_[a-z]+)*)\b")]
    private static partial Regex Metric();

    [GeneratedRegex(@"\b([a-z]+(?:-[a-z]+)*\.sh)\b")]
    private static partial Regex Script();

    [GeneratedRegex(@"`([A-Za-z0-9_./]+\.cs)`")]
    private static partial Regex SourceName();

    [GeneratedRegex("`([a-z]+(?:-[a-z]+)+)`")]
    private static partial Regex CheckedRule();
}
