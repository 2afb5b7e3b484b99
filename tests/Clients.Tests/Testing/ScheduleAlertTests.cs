using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Alerts of schedules, from REST to the product's own node.</summary>
public sealed class ScheduleAlertTests : IAsyncLifetime
{
    private const string Path = "/schedule/default/reports/nightly";
    private const string Overdue = "/schedule/default?overdue=true";
    private const string Alert = """{"after_ms":1800000,"route":"alerts"}""";
    private static readonly DateTimeOffset Start = new(2027, 3, 1, 0, 0, 0, TimeSpan.Zero);
    private TimeMachineTestServer _cluster = null!;
    private bool _isFailing;

    private List<Delivery> Alerts => [.. _cluster.Deliveries.Where(sent => sent.JobId.Contains("@dead-"))];

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync(new FakeTimeProvider(Start));
        _cluster.DeliverTo((request, _) => Task.FromResult(new HttpResponseMessage(
            _isFailing && request.RequestUri!.AbsolutePath == "/" ? HttpStatusCode.BadRequest : HttpStatusCode.OK)));
        await SendAsync("PUT", "/route/default/hook", """{"webhook_url":"https://shop.example/","attempts_max":1}""");
        await SendAsync("PUT", "/route/default/alerts", """{"webhook_url":"https://shop.example/alerts"}""");
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Failed_nights_send_one_alert_and_the_schedule_is_overdue_until_it_succeeds()
    {
        await SendAsync("PUT", Path, BodyOf(Alert));
        await SendAsync("PUT", "/schedule/default/reports/other", BodyOf("null"));
        await _cluster.AdvanceAsync(TimeSpan.FromHours(3));
        var successAt = (long)(await SendAsync("GET", Path))["last_success_at"]!;
        _isFailing = true;

        await _cluster.AdvanceAsync(TimeSpan.FromDays(2));

        var listed = Assert.Single((await SendAsync("GET", Overdue))["schedules"]!.AsArray())!;
        Assert.Equal(("nightly", true, Alert), ($"{listed["id"]}", (bool)listed["overdue"]!, Json(listed["alert"])));
        Assert.Equal(MsOf(hours: 26.5), (long)listed["overdue_since"]!);
        Assert.InRange(successAt, MsOf(hours: 2), MsOf(hours: 2.01));
        Assert.Equal(
            $$"""
            {"type":"timemachine.schedule.overdue",
            "db":"default","collection":"reports","schedule":"nightly","route":"hook","state":"overdue",
            "nominal_time":{{MsOf(26)}},"overdue_since":{{MsOf(26.5)}},"last_success_at":{{successAt}}}
            """.ReplaceLineEndings(""),
            Assert.Single(Alerts).Meta);

        _isFailing = false;
        await SendAsync("POST", Path + "/run");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Empty((await SendAsync("GET", Overdue))["schedules"]!.AsArray());
        Assert.Null((await SendAsync("GET", Path))["overdue"]);
    }

    [Fact]
    public async Task The_last_success_is_shown_without_an_alert_and_a_patch_adds_and_removes_one()
    {
        await SendAsync("PUT", Path, BodyOf("null"));
        await _cluster.AdvanceAsync(TimeSpan.FromHours(3));
        var successAt = (long)(await SendAsync("GET", Path))["last_success_at"]!;
        var listed = (await SendAsync("GET", "/schedule/default/reports"))["schedules"]![0]!;

        var added = await SendAsync("PATCH", Path, $$"""{"alert":{{Alert}}}""");
        var sentBack = await SendAsync("PUT", Path, Json(added));
        var removed = await SendAsync("PATCH", Path, """{"alert":null}""");

        Assert.Equal([successAt, successAt], [(long)listed["last_success_at"]!, (long)added["last_success_at"]!]);
        Assert.Equal((Alert, Json(added["version"])), (Json(sentBack["alert"]), Json(sentBack["version"])));
        Assert.Equal(("nightly", null), ($"{removed["id"]}", removed["alert"]));
    }

    [Fact]
    public async Task A_night_job_of_an_office_route_alerts_only_after_the_opening_and_reports_its_recovery()
    {
        const string Recovering = """{"after_ms":1800000,"route":"alerts","on_recovery":true}""";
        await SendAsync(
            "PATCH", "/route/default/hook", """{"hours":{"open":[{"days":["mon"],"from":"09:00","to":"17:00"}]}}""");
        var stored = await SendAsync("PUT", Path, BodyOf(Recovering));
        _isFailing = true;

        await _cluster.AdvanceAsync(TimeSpan.FromHours(10));
        _isFailing = false;
        await SendAsync("POST", Path + "/run");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));

        Assert.Equal(Recovering, Json(stored["alert"]));
        Assert.Equal(
            [("overdue", MsOf(hours: 9.5)), ("recovered", MsOf(hours: 9.5))],
            Alerts.Select(sent => JsonNode.Parse(sent.Meta)!)
                .Select(meta => ($"{meta["state"]}", (long)meta["overdue_since"]!)));
    }

    [Theory]
    [InlineData("""{"after_ms":999,"route":"alerts"}""", "alert.after_ms")]
    [InlineData("""{"after_ms":"1h","route":"alerts"}""", "alert.after_ms")]
    [InlineData("""{"after_ms":1000,"route":"alerts","on_recovery":1}""", "alert.on_recovery")]
    [InlineData("""{"route":"alerts"}""", "alert.after_ms")]
    [InlineData("""{"after_ms":1000}""", "alert.route")]
    [InlineData("""{"after_ms":1000,"route":"missing"}""", "alert.route")]
    public async Task A_bad_alert_names_its_field_and_changes_nothing(string alert, string field)
    {
        var stored = await SendAsync("PUT", Path, BodyOf(Alert));

        var put = await SendAsync("PUT", Path, BodyOf(alert));
        var patched = await SendAsync("PATCH", Path, $$"""{"alert":{{alert}}}""");

        Assert.All([put, patched], error => Assert.Contains($"\"field\":\"{field}\"", Json(error)));
        Assert.Equal(Json(stored), Json(await SendAsync("GET", Path)));
    }

    [Fact]
    public async Task The_route_of_an_alert_can_be_deleted_and_the_alert_then_waits_for_a_redrive()
    {
        await SendAsync("PUT", Path, BodyOf(Alert));
        await SendAsync("DELETE", "/route/default/alerts");
        var patched = await SendAsync("PATCH", Path, """{"keep_last":3}""");
        _isFailing = true;

        await _cluster.AdvanceAsync(TimeSpan.FromHours(3));

        var dead = await SendAsync("GET", "/job/default/reports?state=dead&route=alerts");
        Assert.Equal(3, (int)patched["keep_last"]!);
        Assert.StartsWith("{nightly}@dead-", $"{Assert.Single(dead["jobs"]!.AsArray())!["id"]}");
    }

    private static long MsOf(double hours) => Start.AddHours(hours).ToUnixTimeMilliseconds();

    private static string Json(JsonNode? node) => node!.ToJsonString();

    private static string BodyOf(string alert) =>
        $$"""{"cron":"0 2 * * *","route":"hook","meta":1,"alert":{{alert}}}""";

    private async Task<JsonNode> SendAsync(string method, string path, string? json = null)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_cluster.Url) };
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await http.SendAsync(request);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
    }
}
