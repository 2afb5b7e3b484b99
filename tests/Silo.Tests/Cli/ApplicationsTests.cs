using System.Text.Json.Nodes;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli;

public sealed class ApplicationsTests(TutorialNode node) : IClassFixture<TutorialNode>
{
    private const string Declarations = """
        "routes":[{"id":"mail","fields":{"type":"pull","attempts_max":3}}],
        "schedules":[{"collection":"reports","id":"nightly","meta":1,"fields":{"route":"mail","cron":"@yearly"}}]
        """;

    [Fact]
    public async Task The_list_has_a_row_for_each_declared_route_and_schedule()
    {
        await DeclareAsync("declared", "started");
        using var tm = new TmShell(node.Url);

        var table = await tm.OutputAsync("applications declared -o table");
        var json = await tm.OutputAsync("applications declared -o json");

        Assert.Matches(@"web +route .*mail +attempts_max\s+web +schedule +reports +nightly +cron,meta,route", table);
        Assert.Contains("\"schedules\"", json, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Setting_a_declared_schedule_is_told_that_the_next_start_undoes_it()
    {
        await DeclareAsync("told", "started");
        using var tm = new TmShell(node.Url);

        var declared = await tm.RunAsync("schedule set told reports nightly --route mail --cron @monthly");
        var other = await tm.RunAsync("schedule set told reports other --route mail --cron @monthly");

        Assert.Equal((0, 0), (declared.Status, other.Status));
        Assert.Contains("'web' declares cron, meta, route, and its next start", declared.Errors);
        Assert.DoesNotContain("declares", other.Errors);
    }

    [Theory]
    [InlineData("rolled-back", "--replace-routes", 3)]
    [InlineData("kept", "", 5)]
    public async Task A_running_application_sets_its_fields_again_in_a_route_that_a_restore_has_replaced(
        string db, string option, int attemptsMax)
    {
        using var tm = new TmShell(node.Url);
        await tm.OutputAsync($"route set {db} mail --pull --attempts-max 9");
        await tm.OutputAsync($"backup create ~/backup --db {db}");
        await DeclareAsync(db, "started");
        await tm.OutputAsync($"route update {db} mail --attempts-max 5");

        await tm.OutputAsync($"backup restore ~/backup --db {db} {option}");
        await DeclareAsync(db, "running");

        var route = JsonNode.Parse(await tm.OutputAsync($"route get {db} mail -o json"))!;
        Assert.Equal(attemptsMax, (int)route["attempts_max"]!);
    }

    private async Task DeclareAsync(string db, string phase)
    {
        var options = new TimeMachineOptions { Urls = { $"{node.Url}" }, RetryFor = TimeSpan.FromMinutes(5) };
        using var client = new TimeMachineClient(options);
        var body = $$"""{"instance":"a","phase":"{{phase}}",{{Declarations}}}""";
        await client.SendAsync(
            new(HttpMethod.Post, $"/application/{db}/web", body), TestContext.Current.CancellationToken);
    }
}
