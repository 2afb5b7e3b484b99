using System.Net;
using System.Text.Json.Nodes;
using TimeMachine.Client;
using TimeMachine.Grains.Backups;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A move that follows another one, or an interrupted run of its own.</summary>
[Extended]
public sealed class RepeatedMoveTests : IAsyncLifetime
{
    private readonly NodePlace _place = new();
    private RunningNode _cluster = null!;
    private TmShell _tm = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = new RunningNode(_place);
        _tm = new TmShell(new Uri(_place.Url));
        await _cluster.WaitForNewestLevelAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _tm.Dispose();
        _place.Dispose();
    }

    [Fact]
    public async Task A_second_node_keeps_its_jobs_and_leaves_the_pause_of_the_cluster()
    {
        // The routes of the first node are younger than the job of the second, but within its offsets.
        var first = await CreateNodeAsync("first", changesBefore: 20, changesAfter: 100);
        var second = await CreateNodeAsync("second", changesBefore: 0, changesAfter: 60);
        await _tm.OutputAsync($"backup move {first}");
        await _tm.OutputAsync("job delete shop orders --all --yes");
        await _tm.OutputAsync("route pause shop work");

        var move = await _tm.RunAsync($"backup move {second} --merge");

        Assert.Equal((0, true), (move.Status, await IsPausedAsync()));
        Assert.Contains("tm route resume shop work", move.Errors);
        await _tm.OutputAsync("route resume shop work");
        var pulled = await _cluster.Probe.SendAsync(HttpMethod.Post, "/route/shop/work/pull", """{"wait_ms":20000}""");
        Assert.Contains("\"id\":\"second\"", pulled.Text);
    }

    [Fact]
    public async Task A_repeat_refuses_another_cluster_and_writes_no_job_again()
    {
        var data = await CreateNodeAsync("only", changesBefore: 0, changesAfter: 0);
        using var broken = new TmShell(new Uri(_place.Url)) { Handler = new RefusesResume() };
        using var place = new NodePlace();
        await using var other = new RunningNode(place);
        await other.WaitForNewestLevelAsync();
        using var elsewhere = new TmShell(new Uri(place.Url));
        var interrupted = await broken.RunAsync($"backup move {data}");
        await _tm.OutputAsync("job get shop orders only");

        // A delete leaves as little of a job as the end of its retention.
        await _tm.OutputAsync("job delete shop orders --all --yes");
        var astray = await elsewhere.RunAsync($"backup move {data}");
        await _tm.OutputAsync($"backup move {data}");

        Assert.Contains("The move is incomplete", interrupted.Errors);
        Assert.Contains("another cluster", astray.Errors);
        Assert.Equal(1, (await _tm.RunAsync("job get shop orders only")).Status);
        Assert.False(await IsPausedAsync());
    }

    [Fact]
    public async Task A_repeat_leaves_a_pause_that_was_made_after_the_interruption()
    {
        var data = await CreateNodeAsync("only", changesBefore: 0, changesAfter: 0);
        using var broken = new TmShell(new Uri(_place.Url)) { Handler = new EndsAfterJob(isConfirmed: false) };
        Assert.Equal(1, (await broken.RunAsync($"backup move {data}")).Status);
        await _tm.OutputAsync("route pause shop work");

        var move = await _tm.RunAsync($"backup move {data}");

        Assert.Equal((0, true), (move.Status, await IsPausedAsync()));
        Assert.Contains("tm route resume shop work", move.Errors);
    }

    [Theory]
    [InlineData(true, true, null)]
    [InlineData(false, true, "unknown")]
    [InlineData(false, false, "scheduled")]
    public async Task A_repeated_merge_onto_an_active_route_sends_no_job_that_may_have_run(
        bool isConfirmed, bool isLate, string? state)
    {
        var data = await CreateNodeAsync("only", changesBefore: 0, changesAfter: 0);
        await _tm.OutputAsync("route set shop work --pull");
        using var broken = new TmShell(new Uri(_place.Url)) { Handler = new EndsAfterJob(isConfirmed) };
        Assert.Equal(1, (await broken.RunAsync($"backup move {data} --merge")).Status);
        await _tm.OutputAsync("job delete shop orders --all --yes");
        if (isLate)
        {
            await MakeLateAsync(data);
        }

        await _tm.OutputAsync($"backup move {data} --merge");

        var jobs = JsonNode.Parse(await _tm.OutputAsync("job list shop orders -o json"))!.AsArray();
        Assert.Equal(state, (string?)jobs.SingleOrDefault()?["state"]);
    }

    [Fact]
    public async Task A_late_repeat_keeps_the_fixed_limits_of_a_lane_that_has_jobs()
    {
        var data = await CreateNodeAsync("only", changesBefore: 0, changesAfter: 0);
        await _tm.OutputAsync($"lane set shop orders busy --gap 5s --local {data}");
        await _tm.OutputAsync("route set shop work --pull");
        await _cluster.Probe.SendAsync(
            HttpMethod.Put, "/job/shop/orders/%7Bbusy%7Da", """{"route":"work","delay_ms":3600000,"lane":{}}""");
        using var broken = new TmShell(new Uri(_place.Url)) { Handler = new RefusesLanes() };
        Assert.Equal(1, (await broken.RunAsync($"backup move {data} --merge")).Status);
        await MakeLateAsync(data);

        await _tm.OutputAsync($"backup move {data} --merge");

        var lane = JsonNode.Parse(await _tm.OutputAsync("lane get shop orders busy -o json"))!;
        Assert.Equal(5_000, (int?)lane["gap_ms"]);
    }

    [Fact]
    public async Task A_pause_that_comes_just_before_the_resume_stays()
    {
        var data = await CreateNodeAsync("only", changesBefore: 0, changesAfter: 0);
        using var tm = new TmShell(new Uri(_place.Url))
        {
            Handler = new BeforeRouteChange(() => _tm.OutputAsync("route pause shop work")),
        };

        var move = await tm.RunAsync($"backup move {data}");

        Assert.Equal((0, true), (move.Status, await IsPausedAsync()));
        Assert.Contains("tm route resume shop work", move.Errors);
    }

    private static async Task MakeLateAsync(string data)
    {
        var file = Path.Combine(data + ".moving", "move.json");
        var saved = JsonNode.Parse(await File.ReadAllTextAsync(file, Token))!;
        saved["saved_at"] = 0;
        await File.WriteAllTextAsync(file, saved.ToJsonString(), Token);
    }

    private async Task<bool> IsPausedAsync() =>
        (bool)JsonNode.Parse(await _tm.OutputAsync("route get shop work -o json"))!["paused"]!;

    /// <summary>Creates a route with one due job, between changes of other routes that raise the offsets.</summary>
    private async Task<string> CreateNodeAsync(string name, int changesBefore, int changesAfter)
    {
        var data = Path.Combine(_tm.Directory, name);
        await using var local = new LocalApplication(data);
        await ChangeAsync("before", changesBefore);
        await local.Client.Routes("shop").PutAsync("work", RouteSpec.ForWorkers, cancellationToken: Token);
        await local.Client.Jobs("orders", "shop").CreateAsync(
            new() { Id = name, Route = "work", Delay = TimeSpan.Zero, Meta = "42" }, cancellationToken: Token);
        await ChangeAsync("after", changesAfter);
        return data;

        async Task ChangeAsync(string prefix, int count)
        {
            for (var number = 0; number < count; number++)
            {
                await local.Client.Routes(name)
                    .PutAsync($"{prefix}-{number}", RouteSpec.ForWorkers, cancellationToken: Token);
            }
        }
    }

    /// <summary>Refuses all requests after the page with the job, and may lose the response to that page.</summary>
    private sealed class EndsAfterJob(bool isConfirmed) : DelegatingHandler(new SocketsHttpHandler())
    {
        private volatile bool _hasEnded;

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token)
        {
            if (!_hasEnded)
            {
                var response = await base.SendAsync(request, token);
                var text = await response.Content.ReadAsStringAsync(token);
                using var read = new HttpRequestMessage(
                    HttpMethod.Get, new Uri(request.RequestUri!, "/job/shop/orders/only"));
                using var job = await base.SendAsync(read, token);
                _hasEnded = job.IsSuccessStatusCode;
                if (!_hasEnded || isConfirmed)
                {
                    response.Content = new StringContent(text, response.Content.Headers.ContentType);
                    return response;
                }
            }

            return new(HttpStatusCode.BadRequest) { Content = new StringContent("""{"error":"No.","code":"E001"}""") };
        }
    }

    private sealed class RefusesLanes() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token) =>
            request.RequestUri!.AbsolutePath == "/restore"
            && (string?)JsonNode.Parse(await request.Content!.ReadAsStringAsync(token))!["data"] is { } data
            && BackupFile.OnlyLanesOf(data) is not null
                ? new(HttpStatusCode.BadRequest) { Content = new StringContent("""{"error":"No.","code":"E001"}""") }
                : await base.SendAsync(request, token);
    }

    private sealed class RefusesResume() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token) =>
            request.Method == HttpMethod.Patch
                ? new(HttpStatusCode.BadRequest) { Content = new StringContent("""{"error":"No.","code":"E001"}""") }
                : await base.SendAsync(request, token);
    }
}
