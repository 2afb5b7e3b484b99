using System.Net;
using System.Text.Json.Nodes;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>Tests that <c>tm</c> does what a file or a command means, or nothing.</summary>
public sealed class MeaningTests(TutorialNode node) : FileTests(node)
{
    private const string Secret = "whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz";
    private const string Ambiguous = "0 0 12 ? * 2-6";

    private readonly Uri _url = node.Url;

    [Fact]
    public async Task Apply_changes_nothing_if_a_new_expression_is_ambiguous()
    {
        var result = await RunAsync("apply", FileWith(Ambiguous));

        AssertRefused("write '0 0 12 * * MON-FRI'", result);
        Assert.Empty(await ListAsync($"route list {Db}", "id"));
    }

    [Fact]
    public async Task An_ambiguous_expression_of_an_earlier_release_stays_valid_until_it_is_changed()
    {
        await RestoreAmbiguousAsync();

        AssertDone(await RunAsync("apply", FileWith(Ambiguous, ", keep_last: 3")));
        await Tm.OutputAsync($"schedule update {Db} c s --keep-last 4");
        await Tm.OutputAsync($"schedule set {Db} c s --route hook --data 1 --cron '{Ambiguous}' --keep-last 5");
        AssertRefused("several readings", await Tm.RunAsync($"schedule update {Db} c s --cron '0 0 13 ? * 2-6'"));

        Assert.Equal([$"{Ambiguous} 5"], await ListAsync($"schedule list {Db}", "cron", "keep_last"));
    }

    [Fact]
    public async Task A_list_creates_no_route_without_its_credentials()
    {
        await Tm.OutputAsync($"route set {Db} hook --webhook-url http://127.0.0.1:9/ --secret {Secret}");
        var list = await Tm.OutputAsync($"route list {Db} -o json");
        AssertDone(await RunAsync("apply", list));

        var result = await RunAsync("apply", list.Replace($"\"{Db}\"", $"\"{Db}-copy\""));

        AssertRefused("would send without its secrets", result);
        Assert.Empty(await ListAsync($"route list {Db}-copy", "id"));
    }

    [Fact]
    public async Task An_export_has_the_retention_of_kept_jobs()
    {
        await Tm.OutputAsync($"database set {Db} --keep-succeeded true --finished-retention 30d");
        var exported = await Tm.OutputAsync($"export {Db}");

        AssertDone(await RunAsync("apply", exported.Replace($"{Db}:", $"{Db}-copy:")));

        var copy = JsonNode.Parse(await Tm.OutputAsync($"database get {Db}-copy -o json"))!;
        Assert.Equal(TimeSpan.FromDays(30).TotalMilliseconds, (double?)copy["finished_retention_ms"]);
    }

    [Fact]
    public async Task A_key_that_may_not_read_cannot_drop_a_part_of_an_alert()
    {
        using var tm = new TmShell(_url) { Handler = new Forbidding() };

        var result = await tm.RunAsync("schedule update shop c s --alert-after 1h --alert-route hook");

        AssertRefused("also give --alert-on-recovery", result);
    }

    private static string FileWith(string cron, string more = "") => $$"""
        databases:
          $DB:
            routes:
              hook: {type: pull}
            schedules:
              c:
                s: {route: hook, meta: 1, cron: '{{cron}}'{{more}} }
        """;

    /// <summary>No request can store such an expression, so it is put into a page of a backup.</summary>
    private async Task RestoreAmbiguousAsync()
    {
        AssertDone(await RunAsync("apply", FileWith("@daily")));
        using var http = new HttpClient { BaseAddress = _url };
        var token = TestContext.Current.CancellationToken;
        JsonNode? page = null;
        while ((string?)page?["kind"] != "schedules" || (int)page["count"]! == 0)
        {
            var cursor = page is null ? "" : $"&cursor={Uri.EscapeDataString((string)page["cursor"]!)}";
            page = JsonNode.Parse(await http.GetStringAsync($"/backup?db={Db}{cursor}", token))!;
        }

        BackupPage.TryRead(Convert.FromBase64String((string)page["data"]!), out var read);
        var (key, bytes) = Assert.Single(read!.Schedules);
        var row = ScheduleRow.Decode(bytes)!;
        var definition = row.Definition with { Timetable = row.Definition.Timetable with { Cron = Ambiguous } };
        var data = BackupPage.Encode([new ScheduleView(key, row with { Definition = definition })]);
        await Tm.OutputAsync($"schedule delete {Db} c s");
        var body = new { data, offset = (long)page["offset"]! };
        using var restored = await http.PostAsJsonAsync("/restore", body, token);
        Assert.True(restored.IsSuccessStatusCode, await restored.Content.ReadAsStringAsync(token));
    }

    private sealed class Forbidding : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden)
            {
                Content = JsonContent.Create(new { code = "E025", error = "The key lacks the scope read." }),
            });
    }
}
