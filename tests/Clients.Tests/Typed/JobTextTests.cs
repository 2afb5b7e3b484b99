using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>The size of a job, and the text that it can have.</summary>
public sealed class JobTextTests
{
    /// <summary>The limit, less the rest of a <see cref="Note"/>.</summary>
    private const int TextBytesMax = (256 * 1024) - 11;

    [Theory]
    [InlineData("漢", 3, false)]
    [InlineData("я", 2, true)]
    [InlineData("😀", 4, true)]
    [InlineData("<'+&\u2028", 7, false)]
    [InlineData("\"\\u0041\n\u0001", 17, false)]
    public async Task Any_text_has_the_full_limit(string part, int partBytes, bool isWebhook)
    {
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType<Note>(
            (Note job) => inbox.Enqueue(job),
            isWebhook ? new() { Route = new() { WebhookUrl = "http://localhost/hook" } } : new()));
        var text = string.Concat(Enumerable.Repeat(part, TextBytesMax / partBytes));
        var note = new Note(text + new string('a', TextBytesMax % partBytes));
        var now = app.Cluster.Time.GetUtcNow();

        await app.Jobs.ScheduleAsync(note, TimeSpan.Zero);
        await app.Jobs.ScheduleManyAsync<Note>([new(note, now), new(note, now)]);
        await app.Jobs.RepeatAsync(note, new Recurrence { Cron = "0 * * * *" }, "hourly");
        await app.Cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(4, inbox.Count(note.Equals));
        await Assert.ThrowsAsync<ArgumentException>(
            () => app.Jobs.ScheduleAsync(new Note(note.Text + "a"), TimeSpan.Zero));
    }

    [Fact]
    public void A_job_with_50_000_Chinese_characters_takes_three_bytes_for_each()
    {
        var meta = Contract.Of<Note>().SpecOf(new(new string('漢', 50_000))).Meta;

        Assert.Equal(150_011, Encoding.UTF8.GetByteCount(meta));
    }

    [Fact]
    public void A_smaller_job_has_the_bytes_that_earlier_releases_stored()
    {
        var note = new Note("Grüße, 漢字 + 😀 <\"a\">");

        Assert.Equal(JsonSerializer.Serialize(note, JsonSerializerOptions.Web), Contract.Of<Note>().SpecOf(note).Meta);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("漢")]
    [InlineData("\\u")]
    public void A_long_sequence_is_not_read_far_beyond_the_limit(string item)
    {
        var count = 0;
        var items = Enumerable.Repeat(item, 5_000_000).Select(text => count++ < 0 ? "" : text);

        var error = Assert.Throws<ArgumentException>(() => Contract.Of<IEnumerable<string>>().SpecOf(items));

        Assert.Contains("larger than 256 KiB", error.Message);
        Assert.InRange(count, 0, 400_000);
    }

    [Fact]
    public void An_endless_sequence_and_40_levels_of_shared_references_are_refused()
    {
        var tree = Enumerable.Range(0, 40).Aggregate(new Tree(null, null), (inner, _) => new Tree(inner, inner));
        var endless = Enumerable.InfiniteSequence(0L, 1L);

        Assert.Contains("256 KiB", Assert.Throws<ArgumentException>(() => Contract.Of<Tree>().SpecOf(tree)).Message);
        Assert.Throws<ArgumentException>(() => Contract.Of<IEnumerable<long>>().SpecOf(endless));
        Assert.Throws<ArgumentException>(() => Contract.Of<Tree>(builder => builder.AddJob<Tree>("jobs", "work")
            .AddSchedule(tree, "0 * * * *", "hourly")).SpecOf(tree));
    }

    [Fact]
    public void Half_a_surrogate_pair_is_refused()
    {
        var half = "😀"[..1];

        Assert.Contains("Note.Text has half a surrogate pair", RefusalOf(new Note($"a{half}…")));
        Assert.Contains("half a surrogate pair", RefusalOf<string[]>(["😀"[1..]]));
        Assert.Contains("half a surrogate pair", RefusalOf(new Dictionary<string, int> { [half] = 1 }));
        Assert.Contains("half a surrogate pair", RefusalOf(new JsonObject { ["a"] = new JsonArray(half) }));
        Assert.Contains("would lose data", RefusalOf(half[0]));
    }

    private static string RefusalOf<T>(T job) =>
        Assert.Throws<InvalidOperationException>(() => Contract.Of<T>().SpecOf(job)).Message;

    private sealed record Note(string Text);

    private sealed record Tree(Tree? Left, Tree? Right);
}
