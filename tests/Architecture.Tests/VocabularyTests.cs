namespace TimeMachine.Architecture.Tests;

public sealed class VocabularyTests
{
    private static readonly IReadOnlyList<string> Avoided = Vocabulary.AvoidedIn(Repository.Text("docs/glossary.md"));

    [Fact]
    public void No_public_text_has_a_word_that_the_glossary_avoids()
    {
        var found = Vocabulary.PublicTexts()
            .SelectMany(text => Vocabulary.Find(Avoided, text.Text).Select(word => $"{text.Place}: {word}")).ToList();

        Assert.True(found.Count == 0, string.Join('\n', found));
    }

    [Theory]
    [InlineData("The server fired.", "fire", "server")]
    [InlineData("`oldest_unfired_seconds` [a](server.md)", "unfired")]
    [InlineData("A callback", "callback")]
    [InlineData("`/dex/device/callback`")]
    [InlineData("AnswersMax", "answer")]
    [InlineData("The name server of the HTTP server uses a container image. Firewall.")]
    public void An_avoided_word_is_found_also_within_a_name(string text, params string[] words)
    {
        Assert.Equal(words, Vocabulary.Find(Avoided, text));
    }

    [Fact]
    public void Documents_messages_and_descriptions_are_public()
    {
        var places = Vocabulary.PublicTexts().Select(text => text.Place.Split(':')[0]).Distinct().ToList();

        Assert.Superset(
            new HashSet<string>
            {
                "README.md", "docs/errors/E001.md", "Api/Http/Refusals.cs", "Api/Endpoints/Jobs/JobResponse.cs",
                "Grains/Metrics/NodeMetrics.cs",
            },
            places.ToHashSet());
        Assert.DoesNotContain("docs/adr/README.md", places);
    }
}
