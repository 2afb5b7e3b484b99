using System.Text.RegularExpressions;

namespace TimeMachine.Architecture.Tests;

/// <summary>The pages of the guide stay short, and keep to one word for each thing.</summary>
public sealed partial class GuideTests
{
    private const int WordsMax = 700;

    public static TheoryData<string> Pages =>
        [.. Repository.Files(".md").Where(path => path.StartsWith("docs/guide/", StringComparison.Ordinal))];

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_asks_one_question_is_short_and_ends_with_links(string page)
    {
        var text = Repository.Text(page);

        Assert.Matches(@"\A# [^\n]+\?\n", text);
        Assert.InRange(Word().Count(text), 1, WordsMax);
        Assert.Matches(@"\n## Next\n\n(- [^\n]*\]\([^\n]*\n)+\z", text);
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_has_no_name_that_belongs_in_the_reference(string page) =>
        Assert.Empty(NameOfReference().Matches(Repository.Text(page)).Select(match => match.Value));

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\b(claimed|delivered|meta|herds?|vnodes?|AddRoute|AddJob|AddHandler|AddWorker|AddSchedule)\b")]
    private static partial Regex NameOfReference();
}
