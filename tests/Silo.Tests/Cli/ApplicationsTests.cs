using TimeMachine.Client;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli;

public sealed class ApplicationsTests(TutorialNode node) : IClassFixture<TutorialNode>
{
    [Fact]
    public async Task The_list_has_a_row_for_each_declared_route_and_schedule()
    {
        const string Declarations = """
            {"instance":"a","routes":[{"id":"mail","fields":{"type":"pull","attempts_max":3}}],
             "schedules":[{"collection":"reports","id":"nightly","meta":1,"fields":{"route":"mail","cron":"@yearly"}}]}
            """;
        var options = new TimeMachineOptions { Urls = { $"{node.Url}" }, RetryFor = TimeSpan.FromMinutes(5) };
        using var client = new TimeMachineClient(options);
        await client.SendAsync(
            new(HttpMethod.Post, "/application/declared/web", Declarations), TestContext.Current.CancellationToken);
        using var tm = new TmShell(node.Url);

        var table = await tm.OutputAsync("applications declared -o table");
        var json = await tm.OutputAsync("applications declared -o json");

        Assert.Matches(@"web +route .*mail +attempts_max\s+web +schedule +reports +nightly +cron,meta,route", table);
        Assert.Contains("\"schedules\"", json, StringComparison.Ordinal);
    }
}
