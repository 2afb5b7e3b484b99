using System.Text.RegularExpressions;

namespace TimeMachine.Architecture.Tests;

/// <summary>The pages for users stay short, their code works, and the product's messages find them.</summary>
public sealed partial class ManualTests
{
    private const int ManualWordsMax = 65_000;
    private const int ContributingWordsMax = 2_500;

    private static IEnumerable<string> Pages => Repository.Files(".md").Where(path => UserPage().IsMatch(path));

    /// <summary><c>CrontabTests</c> runs the program of the page about imports directly from that page.</summary>
    public static TheoryData<string> PagesWithCode =>
        [.. Pages.Where(page => page != "docs/import.md" && Code().IsMatch(Repository.Text(page)))];

    /// <summary>Tests compile and run these files.</summary>
    private static string TestedCode => field ??= string.Concat(
        from ending in (string[])[".cs", ".ts", ".py"]
        from path in Repository.Files(ending)
        where TestedFile().IsMatch(path)
        select Indentation().Replace(Repository.Text(path), ""));

    [Fact]
    public void The_manual_stays_short() => Assert.InRange(Pages.Sum(CountWords), 1, ManualWordsMax);

    [Fact]
    public void The_page_for_contributors_stays_short() =>
        Assert.InRange(CountWords("CONTRIBUTING.md"), 1, ContributingWordsMax);

    [Theory]
    [MemberData(nameof(PagesWithCode))]
    public void The_code_of_a_page_is_from_a_tested_file(string page)
    {
        var parts = Code().Matches(Repository.Text(page)).Select(part => part.Groups["code"].Value);

        Assert.DoesNotContain(
            parts, part => !TestedCode.Contains(Indentation().Replace(part, ""), StringComparison.Ordinal));
    }

    /// <summary>In the guide's program, <c>builder</c> is that of the web application, which lacks our methods.
    /// </summary>
    [Fact]
    public void No_example_registers_jobs_on_the_builder_of_the_web_application() =>
        Assert.DoesNotContain(Pages, page => CallOnWrongBuilder().IsMatch(Repository.Text(page)));

    [Fact]
    public void Every_page_that_the_product_names_exists()
    {
        var named = from ending in (string[])[".cs", ".ts", ".tsx", ".py", ".sh", ".yml", ".yaml"]
                    from path in Repository.Files(ending)
                    where !TestedFile().IsMatch(path) && !path.Contains("test", StringComparison.Ordinal)
                    from Match match in NamedPage().Matches(Repository.Text(path))
                    select match.Value;

        Assert.Contains("docs/repair.md", named);
        Assert.DoesNotContain(named, page => !File.Exists(Path.Combine(Repository.Root, page)));
    }

    private static int CountWords(string page) => Word().Count(Repository.Text(page));

    [GeneratedRegex(@"^(README|SECURITY|(Api/Clients/\w+|deploy/Cli)/README|"
        + @"docs/(?!(adr|develop|errors|formats|upgrade)[/.]).*)\.md$")]
    private static partial Regex UserPage();

    [GeneratedRegex(@"^(docs|tests/(Clients|Silo)\.Tests)/")]
    private static partial Regex TestedFile();

    [GeneratedRegex("```(csharp|typescript|python)\n(?<code>.*?)\n```", RegexOptions.Singleline)]
    private static partial Regex Code();

    [GeneratedRegex("^ +", RegexOptions.Multiline)]
    private static partial Regex Indentation();

    [GeneratedRegex(@"\bbuilder\.(Add(JobTypes?|Job|Task|Route|Schedule|Worker|Former\w+)|UseDefaults)[(<]")]
    private static partial Regex CallOnWrongBuilder();

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md")]
    private static partial Regex NamedPage();

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();
}
