using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class PageTests(TutorialNode node) : FileTests(node)
{
    private const string Page = """{"jobs":[{"id":"a","route":"hook","delay_ms":9000000}],"cursor":"next"}""";

    [Theory]
    [InlineData(Page, 1)]
    [InlineData($"[{Page}]", 1)]
    [InlineData(Page + "\n" + """{"jobs":[],"cursor":null}""", 0)]
    public async Task An_import_is_refused_if_further_pages_are_missing(string file, int errorCount)
    {
        await CreateRouteAsync();

        var result = await RunAsync($"job import {Db} c", file);

        Assert.Equal((errorCount, errorCount), (result.Status, result.Errors.AsSpan().Count("to further pages")));
        Assert.Equal(errorCount == 0 ? "a\n" : "", await Tm.OutputAsync($"job list {Db} c --ids"));
    }

    [Fact]
    public async Task Apply_is_refused_if_further_pages_are_missing()
    {
        var result = await RunAsync("apply", """{"routes":[{"db":"$DB","id":"a","type":"pull"}],"cursor":"next"}""");

        AssertRefused("cursor to further pages", result);
        Assert.Empty(await ListAsync($"route list {Db}", "id"));
    }
}
