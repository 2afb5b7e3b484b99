using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Changes that drop a part of a setting without naming it. The clock starts on 2030-01-01.</summary>
public sealed class DroppedSettingTests : IAsyncLifetime
{
    private const string Route = "/route/default/office";
    private const string Hook = "/route/default/hook";
    private const string Schedule = "/schedule/default/reports/daily";
    private const string Database = "/database/default";
    private TimeMachineTestServer _server = null!;
    private RestProbe _rest = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await TimeMachineTestServer.StartAsync();
        _rest = new RestProbe(_server);
        await _rest.SendAsync("PUT", "/route/default/pager", """{"type":"pull"}""");
        await _rest.SendAsync("PUT", Route, """{"type":"pull"}""");
    }

    public ValueTask DisposeAsync()
    {
        _rest.Dispose();
        return _server.DisposeAsync();
    }

    [Theory]
    [InlineData(Route, "mode", "'at_most_once'")]
    [InlineData(Route, "timeout_ms", "7000")]
    [InlineData(Route, "lease_ms", "7000")]
    [InlineData(Route, "retry_for_ms", "7000")]
    [InlineData(Route, "attempts_max", "7")]
    [InlineData(Route, "backoff_initial_ms", "7")]
    [InlineData(Route, "backoff_max_ms", "7000")]
    [InlineData(Route, "concurrency", "7")]
    [InlineData(Route, "rate_per_s", "7")]
    [InlineData(Route, "prefer_new", "true")]
    [InlineData(Route, "keep_responses", "true")]
    [InlineData(Route, "keep_delivered", "true")]
    [InlineData(Route, "on_dead", "'pager'")]
    [InlineData(Hook, "method", "'PUT'")]
    [InlineData(Schedule, "time_zone", "'Europe/Berlin'")]
    [InlineData(Schedule, "dialect", "'crontab'")]
    [InlineData(Schedule, "start_at", "'2030-02-01T00:00:00Z'")]
    [InlineData(Schedule, "end_at", "'2031-02-01T00:00:00Z'")]
    [InlineData(Schedule, "count", "7")]
    [InlineData(Schedule, "exclude_dates", "['2030-12-25']")]
    [InlineData(Schedule, "mode", "'at_most_once'")]
    [InlineData(Schedule, "expire_after_ms", "7000")]
    [InlineData(Schedule, "missed", "'all'")]
    [InlineData(Schedule, "missed_window_ms", "70000")]
    [InlineData(Schedule, "overlap", "'skip'")]
    [InlineData(Schedule, "jitter_ms", "7000")]
    [InlineData(Schedule, "keep_last", "7")]
    [InlineData(Schedule, "tags", "{'a':'1'}")]
    [InlineData(Schedule, "pause_with_route", "true")]
    [InlineData(Schedule, "alert", "{'after_ms':60000,'route':'pager'}")]
    [InlineData(Database, "routes_max", "7")]
    [InlineData(Database, "jobs_max", "7")]
    [InlineData(Database, "job_bytes_max", "7000000")]
    [InlineData(Database, "claims_max", "7")]
    [InlineData(Database, "request_bytes_max", "7000000")]
    [InlineData(Database, "allow_networks", "['10.0.0.0/8']")]
    [InlineData(Database, "finished_retention_ms", "7000000")]
    [InlineData(Database, "dead_retention_ms", "7000000")]
    [InlineData(Database, "keep_delivered", "true")]
    public async Task A_put_names_the_field_that_it_resets(string path, string field, string value)
    {
        var first = await SendAsync("PUT", path, $"'{field}':{value}");
        var repeated = await SendAsync("PUT", path, $"'{field}':{value}");

        var reset = await SendAsync("PUT", path, "");

        AssertWarning(null, first);
        AssertWarning(null, repeated);
        AssertWarning($"to their defaults: {field}. ", reset);
    }

    [Theory]
    [InlineData(Route, "'hours':{'time_zone':'Asia/Tokyo','open':[MON]}", "'hours':{'open':[MON]}", "of Asia/Tokyo")]
    [InlineData(Route, "'hours':{'open':[MON]}", "'hours':{'open':[SAT]}", "no longer open: mon 09:00-12:00. ")]
    [InlineData(Route, "'hours':{'open':[MON,NIGHT]}", "'hours':{'open':[MON]}", "open: sun 22:00-06:00")]
    [InlineData(Route, "'hours':{'open':[MON]}", "'hours':{'open':[MON,SAT]}", null)]
    [InlineData(Route, "'hours':{'open':[MON]}",
        "'hours':{'open':[{'days':['mon'],'from':'10:00','to':'18:00'}]}", null)]
    [InlineData(Hook, "'headers':[{'name':'A','value':'1'}]", "'headers':[{'name':'B','value':'2'}]", "sent: A. ")]
    [InlineData(Hook, "'headers':[{'name':'A','value':'1'}]", "'headers':[{'name':'a','value':'2'}]", null)]
    [InlineData(Schedule, "'exclude_dates':['2029-12-25','2030-12-25']",
        "'exclude_dates':['2030-07-05']", "excluded: 2030-12-25. ")]
    [InlineData(Schedule, "'tags':{'a':'1','b':'1'}", "'tags':{'b':'2'}", "removed: a. ")]
    [InlineData(Schedule, "'alert':{ALERT,'on_recovery':true}", "'alert':{ALERT}", "send on_recovery too")]
    [InlineData(Schedule, "'dates':['2030-05-01T10:00','2030-06-01T10:00']",
        "'dates':['2030-06-01T10:00']", "dates: 2030-05-01T10:00")]
    [InlineData(Schedule, "'dates':['2030-05-01T10:00']", "'dates':['2030-06-01T10:00']", null)]
    [InlineData(Schedule, "'dialect':'crontab'", "'every_ms':60000", null)]
    [InlineData(Database, "'allow_networks':['10.0.0.0/8']",
        "'allow_networks':['10.1.0.0/16']", "allowed: 10.0.0.0/8. ")]
    public async Task A_change_names_the_part_that_it_drops(string path, string old, string next, string? warning)
    {
        foreach (var method in path == Database ? ["PUT"] : new[] { "PUT", "PATCH" })
        {
            await SendAsync("PUT", path, old);

            AssertWarning(warning, await SendAsync(method, path, next));
        }
    }

    [Theory]
    [InlineData(Route, "'hours':{'open':[MON]}", "PATCH", "'hours':null")]
    [InlineData(Route, "'rate_per_s':7", "PATCH", "'rate_per_s':null")]
    [InlineData(Route, "'attempts_max':7", "PUT", "'attempts_max':1000")]
    [InlineData(Route, "'paused':true", "PUT", "")]
    [InlineData(Hook, "'headers':[{'name':'A','value':'1'}]", "PUT", "")]
    [InlineData(Hook, "'headers':[{'name':'A','value':'1'}]", "PATCH", "'headers':[]")]
    [InlineData(Schedule, "'tags':{'a':'1'}", "PATCH", "'tags':null")]
    public async Task A_change_that_drops_only_what_it_names_has_no_warning(
        string path, string old, string method, string next)
    {
        await SendAsync("PUT", path, old);

        AssertWarning(null, await SendAsync(method, path, next));
    }

    private static void AssertWarning(string? part, JsonNode response)
    {
        var warning = (string?)response["warning"];
        Assert.True(part is null ? warning is null : warning?.Contains(part) == true, response.ToJsonString());
    }

    /// <summary>Sends some fields. A PUT also gets those that it requires.</summary>
    private Task<JsonNode> SendAsync(string method, string path, string fields)
    {
        var hasTiming = fields.StartsWith("'dates'", StringComparison.Ordinal) || fields.Contains("'every_ms'");
        var required = (method, path) switch
        {
            ("PUT", Route) => "'type':'pull'",
            ("PUT", Hook) => "'webhook_url':'http://127.0.0.1:24999/hook'",
            ("PUT", Schedule) => "'route':'office','meta':1" + (hasTiming ? "" : ",'cron':'0 9 * * *'"),
            _ => "",
        };
        var body = $"{required},{fields}".Trim(',')
            .Replace("MON", "{'days':['mon'],'from':'09:00','to':'12:00'}")
            .Replace("SAT", "{'days':['sat'],'from':'09:00','to':'12:00'}")
            .Replace("NIGHT", "{'days':['sun'],'from':'22:00','to':'06:00'}")
            .Replace("ALERT", "'after_ms':60000,'route':'pager'");
        return _rest.SendAsync(method, path, "{" + body.Replace('\'', '"') + "}");
    }
}
