using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api.Hosting;
using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>The declarations of an application, through REST. Clients.Tests has the rules of deployments.</summary>
public sealed class ApplicationTests : IAsyncLifetime
{
    private const string Shop = "/application/shop/web";
    private const string Record = "/schedule/shop/timemachine-declarations/web";
    private const string Nightly = "/schedule/shop/reports/nightly";

    private const string Old = """
        "routes":[{"id":"mail","fields":{"type":"pull","attempts_max":3}}],
        "schedules":[{"collection":"reports","id":"nightly","meta":{"b": 1.0},
                      "fields":{"route":"mail","cron":"0 2 * * *","time_zone":"europe/berlin"}}]
        """;

    private const string New = """ "routes":[{"id":"mail","fields":{"type":"pull"}}] """;

    private readonly HashSet<ulong> _ended = [];
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ApiHost.StartAsync(
        Keys.Options(allowsAnonymous: true), services => services.AddSingleton<ProcessEnded>(_ended.Contains));

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task One_request_creates_everything_and_an_unchanged_start_writes_only_the_record()
    {
        var first = await DeclareAsync("a", "starting", Old);
        var writes = (_host.Grains.CountOf("PutAsync"), _host.Grains.CountOf("PatchAsync"));

        var second = await DeclareAsync("b", "starting", Old);

        Assert.Contains("\"meta\":{\"b\": 1.0}", (await _host.SendAsync("GET", Nightly)).Text);
        Assert.Equal(2, first["changes"]!.AsArray().Count);
        Assert.Equal((0, true), (second["changes"]!.AsArray().Count, (bool)second["settled"]!));
        Assert.Equal(
            (writes.Item1 + 1, writes.Item2), (_host.Grains.CountOf("PutAsync"), _host.Grains.CountOf("PatchAsync")));
    }

    [Fact]
    public async Task A_start_with_many_routes_reads_them_together_and_still_finds_a_changed_one()
    {
        var routes = Enumerable.Range(0, 40)
            .Select(static id => $$$"""{"id":"r{{{id}}}","fields":{"type":"pull","attempts_max":3}}""");
        var many = $""" "routes":[{string.Join(',', routes)}] """;
        await DeclareAsync("a", "starting", many);
        await _host.SendAsync("PATCH", "/route/shop/r7", """{"attempts_max":5}""");
        var readCount = _host.Grains.CountOf("GetAsync");

        var second = await DeclareAsync("b", "starting", many);

        Assert.Contains("'r7'", (string?)Assert.Single(second["changes"]!.AsArray()));
        Assert.InRange(_host.Grains.CountOf("GetAsync") - readCount, 1, 5);
    }

    [Fact]
    public async Task A_failure_at_any_call_leaves_the_knowledge_of_who_set_a_field()
    {
        for (var (count, hasFailed) = (1, true); hasFailed; count++)
        {
            await DeclareAsync("a", "started", New);
            await DeclareAsync("a", "stopped", New);
            _host.Grains.FailAfter(count, new TimeoutException());
            hasFailed = (await _host.SendAsync("POST", Shop, BodyOf("b", "started", Old))).Status != 200;
            _host.Grains.Fault = null;
            await DeclareAsync("b", "stopped", Old);

            var result = await DeclareAsync("c", "started", New);
            await DeclareAsync("c", "stopped", New);

            Assert.Equal(1_000, (int)(await _host.SendAsync("GET", "/route/shop/mail")).Json["attempts_max"]!);
            Assert.Equal(404, (await _host.SendAsync("GET", Nightly)).Status);
            Assert.Empty(result["warnings"]!.AsArray());
        }
    }

    [Fact]
    public async Task A_start_need_not_wait_for_an_instance_whose_process_has_ended()
    {
        await DeclareAsync("a", "started", Old, ("Time-Machine-Worker-Process", "7"));
        await DeclareAsync("b", "started", New);
        Assert.Equal(200, (await _host.SendAsync("GET", Nightly)).Status);

        _ended.Add(7);
        await DeclareAsync("b", "running", New);

        Assert.Equal(404, (await _host.SendAsync("GET", Nightly)).Status);
    }

    [Theory]
    [InlineData(true, true, 404)]
    [InlineData(true, false, 200)]
    [InlineData(false, true, 200)]
    public async Task A_free_directory_proves_the_end_of_the_instances_that_had_listed_themselves_before_the_start(
        bool wasFree, bool isListedBefore, int status)
    {
        (string, string)[] headers = wasFree ? [("Time-Machine-Directory-Was-Free", "true")] : [];
        await DeclareAsync("a", "started", Old);
        await (isListedBefore ? Task.CompletedTask : DeclareAsync("b", "starting", New, headers));
        var record = (await _host.SendAsync("GET", Record)).Json["meta"]!;
        record["codes"]![0]!["instances"]![0]!["process"] = 7;
        await _host.SendAsync("PATCH", Record, $$"""{"meta":{{record.ToJsonString()}}}""");

        await DeclareAsync("b", "started", New, headers);

        Assert.Equal(status, (await _host.SendAsync("GET", Nightly)).Status);
    }

    [Theory]
    [InlineData("7", -1_000, 1)]
    [InlineData("7", 1_000, 2)]
    [InlineData("", -1_000, 2)]
    public async Task Only_an_instances_own_local_node_cancels_the_job_of_a_removed_schedule_but_no_manual_run(
        string process, int beganAfterNodeMs, int waitingCount)
    {
        await DeclareAsync("a", "started", Old);
        await DeclareAsync("a", "stopped", Old);
        await _host.Cluster.AdvanceAsync(TimeSpan.FromDays(1), HttpStatusCode.OK);
        await _host.SendAsync("POST", Nightly + "/run");

        var header = ("Time-Machine-Worker-Process", process);
        await DeclareAsync("b", "starting", $"""{New},"began_at":{FixedClock.NowMs + beganAfterNodeMs}""", header);
        await DeclareAsync("b", "stopped", New);
        await DeclareAsync("after-a-failed-start", "started", New);

        var waiting = (await _host.SendAsync("GET", "/job/shop/reports?state=scheduled")).Json["jobs"]!.AsArray();
        Assert.Equal(waitingCount, waiting.Count);
        Assert.Contains(waiting, job => $"{job!["id"]}".Contains("@run-"));
    }

    [Fact]
    public async Task A_version_that_writes_the_record_itself_stays_while_it_beats_and_sees_the_others_beat()
    {
        await DeclareAsync("a", "started", Old);
        var result = await DeclareAsync("b", "started", New);
        var beats = new HashSet<long>();

        for (var round = 0; round < 6; round++)
        {
            var stored = (await _host.SendAsync("GET", Record)).Json;
            var codes = stored["meta"]!["codes"]!;
            codes[0]!["beat"] = round;
            beats.Add((long)codes[1]!["beat"]!);
            await _host.SendAsync("PATCH", Record, $$"""{"meta":{{stored["meta"]!.ToJsonString()}}}""");
            result = await DeclareAsync("b", "running", $"""{New},"waited_ms":30000,"seen":"{result["seen"]}" """);
        }

        Assert.Equal(200, (await _host.SendAsync("GET", Nightly)).Status);
        Assert.InRange(beats.Count, 3, 6);
    }

    [Fact]
    public async Task Each_write_needs_the_scope_of_its_own_operation()
    {
        var ofWriter = await DeclareAsync("a", "starting", Old, Keys.Header(Keys.Writer));
        var ofAdmin = await DeclareAsync("a", "starting", Old, Keys.Header(Keys.Admin));
        var again = await DeclareAsync("a", "starting", Old, Keys.Header(Keys.Writer));
        var ofReader = await _host.SendAsync("POST", Shop, BodyOf("a", "starting", Old), Keys.Header(Keys.Reader));

        Assert.Matches("route 'mail'.*admin:shop", (string?)Assert.Single(ofWriter["refused"]!.AsArray())!["error"]);
        Assert.Matches("'nightly'.*write:shop", (string?)Assert.Single(ofAdmin["refused"]!.AsArray())!["error"]);
        Assert.Empty(again["refused"]!.AsArray());
        Assert.Equal(403, ofReader.Status);
    }

    [Fact]
    public async Task A_key_that_may_not_read_keeps_a_record_and_is_shown_no_stored_value()
    {
        await _host.SendAsync("PUT", "/route/shop/mail", """{"type":"pull","attempts_max":777,"rate_per_s":777}""");
        const string Limited = """ "routes":[{"id":"mail","fields":{"type":"pull","attempts_max":3}}] """;

        var first = await DeclareAsync("a", "started", Limited, Keys.Header(Keys.Admin));
        await DeclareAsync("a", "stopped", Limited, Keys.Header(Keys.Admin));
        await DeclareAsync("b", "started", New, Keys.Header(Keys.Admin));

        Assert.DoesNotContain("777", $"{first["changes"]}{first["warnings"]}");
        Assert.Equal(1_000, (int)(await _host.SendAsync("GET", "/route/shop/mail")).Json["attempts_max"]!);
    }

    [Fact]
    public async Task Nor_is_it_shown_the_names_that_others_have_declared()
    {
        const string Typed = """ "routes":[{"id":"mail","job_type":"Private","fields":{"type":"pull"}}] """;
        await _host.SendAsync("POST", "/application/shop/private", BodyOf("a", "started", Typed));
        await DeclareAsync("b", "started", Old.Replace("mail", "private").Replace("nightly", "private"));
        await DeclareAsync("b", "stopped", Old);

        var ofOther = await DeclareAsync("c", "started", Typed.Replace("Private", "Own"), Keys.Header(Keys.Admin));
        var ofRemoval = await DeclareAsync("c", "started", New, Keys.Header(Keys.Admin));

        Assert.Single(ofOther["refused"]!.AsArray());
        Assert.Single(ofRemoval["warnings"]!.AsArray());
        Assert.DoesNotContain("private", $"{ofOther}{ofRemoval}", StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData(""" "routes":[null] """, "no null")]
    [InlineData(""" "routes":[{"fields":{}}] """, "routes.id")]
    [InlineData(""" "routes":[{"id":"a"}] """, "route 'a' is invalid")]
    [InlineData(""" "routes":[{"id":"a","fields":[]}] """, "must be a JSON object")]
    [InlineData(""" "routes":[{"id":"a","fields":{"type":"pull","type":"pull"}}] """, "type")]
    [InlineData(""" "routes":[{"id":"a","fields":{"version":1}}] """, "version cannot be declared")]
    [InlineData(""" "routes":[{"id":"a","fields":{},"defaults":{"paused":1}}] """, "paused")]
    [InlineData(""" "routes":[{"id":"a","fields":{}},{"id":"a","fields":{}}] """, "twice")]
    [InlineData(""" "schedules":[{"id":"a","collection":"c","fields":{}}] """, "meta is required")]
    [InlineData(""" "schedules":[{"id":"a","collection":"c","fields":{},"meta":1,"relative":["x"]}] """, "relative")]
    [InlineData(""" "schedules":[{"id":"a","collection":"timemachine-declarations","meta":1}] """, "reserved")]
    public async Task A_malformed_declaration_is_named_and_nothing_is_stored(string declarations, string reason)
    {
        var answer = await _host.SendAsync("POST", Shop, BodyOf("a", "started", declarations));

        Assert.Equal(400, answer.Status);
        Assert.Contains(reason, (string?)answer.Json["error"]);
        Assert.Equal(404, (await _host.SendAsync("GET", Record)).Status);
    }

    private static string BodyOf(string instance, string phase, string declarations) =>
        $$"""{"instance":"{{instance}}","phase":"{{phase}}",{{declarations}}}""";

    private async Task<JsonNode> DeclareAsync(
        string instance, string phase, string declarations, params (string, string)[] headers)
    {
        var answer = await _host.SendAsync("POST", Shop, BodyOf(instance, phase, declarations), headers);
        Assert.True(answer.Status == 200, answer.Text);
        return answer.Json;
    }
}
