using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Clients.Tests.Coverage;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>Each test begins with a cancel that gets no response. Further calls wait for it until the clock moves.
/// </summary>
public sealed class GatheringTests : IAsyncLifetime
{
    private static readonly JobSpec Job = new() { Route = "hook", Meta = "1", Delay = TimeSpan.FromDays(1) };
    private static readonly ScheduleSpec Daily = new() { Id = "a", Route = "hook", Meta = "1", Cron = "@daily" };
    private readonly FakeTimeProvider _clock = new();
    private readonly LogLines _log = new();
    private TimeMachineTestServer _cluster = null!;
    private TimeMachineClient _client = null!;

    private Network Wire { get; } = new();

    private JobsClient Jobs => _client.Jobs("c");

    private SchedulesClient Schedules => _client.Schedules("c");

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        await _cluster.Client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/hook" });
        Connect(gathers: true);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        Wire.Dispose();
        _log.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Concurrent_calls_share_a_request_and_keep_their_results_and_traces()
    {
        var (bad, cancel) = (Jobs.CreateAsync(Job with { Route = "none" }), Jobs.CancelAsync("\"é"));
        using var activity = new Activity("checkout").Start();
        var good = Jobs.CreateAsync(Job with { Id = "a" });

        _clock.Advance(Gatherer.Patience);

        Assert.Equal(("a", CancelOutcome.NotFound), ((await good).Id, await cancel));
        Assert.Equal("E010", (await Assert.ThrowsAsync<TimeMachineException>(() => bad)).Code);
        var calls = Assert.Single(Wire.Gatherings);
        Assert.Equal([null, null, activity.Id], calls.Select(call => (string?)call!["traceparent"]));
    }

    [Fact]
    public async Task Each_documented_action_is_gathered()
    {
        const string Id = "a/?&=é";
        await _cluster.Client.Jobs("c").CreateAsync(Job with { Id = Id });
        var moved = Jobs.MoveAsync(Id, TimeSpan.FromDays(2));
        var debounced = Jobs.DebounceAsync(Job with { Id = "b" }, TimeSpan.FromHours(1));
        var set = Jobs.SetAsync(Job with { Id = "c" });
        Task[] missing =
        [
            Jobs.PutIfWaitingAsync(Job with { Id = "none" }), Jobs.RunAsync("none"), Jobs.RedriveAsync("none"),
            Jobs.ReplayAsync("none"), Jobs.GiveUpAsync("none"),
        ];

        _clock.Advance(Gatherer.Patience);

        Assert.Equal(TimeSpan.FromHours(47), (await moved).TriggerTime - (await debounced).TriggerTime);
        Assert.Equal(SetOutcome.Created, await set);
        await Assert.AllAsync(missing, async call =>
            Assert.Equal("E002", (await Assert.ThrowsAsync<TimeMachineException>(() => call)).Code));
        var sent = Assert.Single(Wire.Gatherings).Select(call => (string?)call!["action"]).ToList();
        var documented = RestDocument.Schema("GatheredCall")["properties"]!["action"]!["enum"]!.AsArray();
        Assert.Empty(documented.OfType<JsonNode>().Select(word => (string?)word).Except(sent));

        // The only other request looks for the missing id in lanes.
        Assert.Equal((8, 1), (sent.Count, Wire.Singles.Count));
    }

    [Fact]
    public async Task The_warning_of_gathered_calls_is_logged_once()
    {
        var body = ScriptedNodes.Change.Replace("}", ""","warning":"Look."}""", StringComparison.Ordinal);
        var lines = Enumerable.Range(0, 2).Select(index => $$"""{"index":{{index}},"status":201,"body":{{body}}}""");
        Wire.Response = ScriptedNodes.Responds(200, $"[\n{string.Join(",\n", lines)}\n]");

        var changes = await CreateAsync(2);

        Assert.Equal(["Look.", "Look."], changes.Select(change => change.Warning));
        Assert.Single(_log);
    }

    [Fact]
    public async Task A_call_that_is_cancelled_while_it_waits_is_not_sent()
    {
        using var stop = new CancellationTokenSource();
        var (dropped, kept) = (Jobs.CreateAsync(Job, null, stop.Token), Jobs.CreateAsync(Job));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => dropped);
        _clock.Advance(Gatherer.Patience);

        Assert.Equal((await kept).Id, Assert.Single(await Jobs.ListAsync().ToListAsync()).Id);
    }

    [Fact]
    public async Task Lone_and_large_calls_and_conditional_creates_do_not_wait()
    {
        await _client.Jobs("other").CreateAsync(Job);
        await _client.Jobs("other").CreateAsync(Job);
        await Jobs.CreateAsync(Job with { Meta = $"\"{new string('x', 9_000)}\"" });
        await Jobs.CancelAsync("a", new() { IdempotencyKey = "a\"b" });
        await Record.ExceptionAsync(() => Jobs.CreateAsync(Job, new() { IfVersion = 1 }));

        Assert.Empty(Wire.Gatherings);
    }

    [Fact]
    public async Task Changes_of_jobs_share_a_request_and_keep_their_conditions()
    {
        var stored = await _cluster.Client.Jobs("c").CreateAsync(Job with { Id = "a" });
        await _cluster.Client.Jobs("c").CreateAsync(Job with { Id = "b" });
        var replaced = Jobs.PutAsync(Job with { Id = "a" }, new() { IfVersion = stored.Version });
        var created = Jobs.PutAsync(Job with { Id = "new" }, new() { IfAbsent = true });
        Task[] refused =
        [
            Jobs.PutAsync(Job with { Id = "b" }, new() { IfAbsent = true }),
            Jobs.MoveAsync("b", TimeSpan.Zero, new() { IfVersion = stored.Version }),
            Jobs.CancelAsync("b", new() { IfVersion = stored.Version }),
        ];

        _clock.Advance(Gatherer.Patience);

        Assert.Equal((false, true), ((await replaced).IsCreated, (await created).IsCreated));
        await Assert.AllAsync(refused, async call =>
            Assert.Equal("E004", (await Assert.ThrowsAsync<TimeMachineException>(() => call)).Code));
        Assert.Equal((5, 0), (Assert.Single(Wire.Gatherings).Count, Wire.Singles.Count));
    }

    [Fact]
    public async Task Enqueues_share_a_request_in_which_the_node_looks_for_runs_of_schedules()
    {
        var schedules = _cluster.Client.Schedules("c");
        await schedules.PutAsync(Daily with { Id = "idle" });
        await schedules.PutAsync(Daily with { Id = "busy" });
        await schedules.RunAsync("busy");
        JobSpec[] jobs =
        [
            Job with { Id = "none" }, Job with { Id = "idle" }, Job with { Id = "busy" },
            Job with { Id = "a", Lane = new("busy") }, Job with { Id = "busy", Lane = new("a") },
        ];
        var results = Task.WhenAll(jobs.Select(job => Jobs.EnqueueIfSchedulesIdleAsync(job, default)));

        _clock.Advance(Gatherer.Patience);

        Assert.Equal([true, true, null, null, null], await results);
        Assert.Equal((5, 0), (Assert.Single(Wire.Gatherings).Count, Wire.Singles.Count));
        Assert.Null(await _cluster.Client.Jobs("c").GetAsync("busy"));
    }

    [Fact]
    public async Task A_repeated_create_succeeds_again_after_a_run_of_its_schedule_has_begun()
    {
        const string Body = """{"id":"a","delay_ms":60000,"route":"hook","meta":1}""";
        var path = RestPath.Of("job", _cluster.Client.Database, "c") + "?if_schedules_idle=true";
        var create = new RestRequest(HttpMethod.Post, path, Body) { Options = new() { IdempotencyKey = "k" } };
        var first = await _cluster.Client.SendAsync(create);
        await _cluster.Client.Schedules("c").PutAsync(Daily);
        await _cluster.Client.Schedules("c").RunAsync("a");

        var repeat = await _cluster.Client.SendAsync(create);
        var other = await Assert.ThrowsAsync<TimeMachineException>(
            () => _cluster.Client.SendAsync(create with { Options = null }));

        Assert.Equal((201, 201, "E004"), (first.Status, repeat.Status, other.Code));
        Assert.Contains("has an unfinished run", other.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(null)]
    public async Task A_custom_handler_sees_each_call_unless_gathering_is_turned_on(bool? gathers)
    {
        _client.Dispose();
        Connect(gathers);

        await CreateAsync(3);

        Assert.Empty(Wire.Gatherings);
    }

    [Theory]
    [InlineData(1, 300, 256)]
    [InlineData(8_000, 10, 8)]
    public async Task A_gathering_has_a_limited_size(int metaBytes, int count, int largest)
    {
        await CreateAsync(count, Job with { Meta = $"\"{new string('x', metaBytes)}\"" });

        Assert.Equal([count - largest, largest], Wire.Gatherings.Select(calls => calls.Count).Order());
    }

    [Theory]
    [InlineData(504, "The proxy has timed out.")]
    [InlineData(200, "{\"results\":[\n{\"index\":0,\"sta")]
    [InlineData(200, "{\"index\":nonsense\n")]
    public async Task After_a_lost_response_each_job_exists_once(int status, string body)
    {
        (Wire.Response, Wire.Forwards) = (ScriptedNodes.Responds(status, body), true);

        var changes = await CreateAsync(3);

        var stored = await Jobs.ListAsync().Select(job => job.Id).ToListAsync();
        Assert.Equal(changes.Select(change => change.Id).Order(), stored.Order());
    }

    [Fact]
    public async Task An_address_that_refuses_gatherings_gets_single_calls()
    {
        Wire.Response = ScriptedNodes.Refuses(405, "E027");

        await CreateAsync(3);
        await CreateAsync(3);

        Assert.Equal((1, 6), (Wire.Gatherings.Count, await Jobs.ListAsync().CountAsync()));
    }

    [Fact]
    public async Task Changes_of_schedules_share_a_request_and_keep_their_conditions()
    {
        var stored = await _cluster.Client.Schedules("c").PutAsync(Daily with { Id = "old" });
        _ = Schedules.DeleteAsync("hangs");
        var put = Schedules.PutAsync(Daily with { Id = "\"é/" });
        var taken = Schedules.PutAsync(Daily with { Id = "old" }, new() { IfAbsent = true });
        var stale = Schedules.DeleteAsync("old", new() { IfVersion = stored.Version + 1 });
        var missing = Schedules.DeleteAsync("none");

        _clock.Advance(Gatherer.Patience);

        Assert.Equal(("\"é/", 10, false), ((await put).Id, (await put).Next.Count, await missing));
        Assert.Equal("E004", (await Assert.ThrowsAsync<TimeMachineException>(() => taken)).Code);
        Assert.Equal("E004", (await Assert.ThrowsAsync<TimeMachineException>(() => stale)).Code);
        Assert.Equal((4, 0), (Assert.Single(Wire.Gatherings).Count, Wire.Singles.Count));
    }

    [Fact]
    public async Task Reads_of_schedules_share_a_request_unless_a_result_does_not_fit_a_line()
    {
        string[] metas = ["1", $"\"{new string('x', 20_000)}\"", "[\n]"];
        foreach (var (index, meta) in metas.Index())
        {
            await _cluster.Client.Schedules("c").PutAsync(Daily with { Id = $"s{index}", Meta = meta });
        }

        _ = Schedules.GetAsync("hangs");
        var reads = Task.WhenAll(Enumerable.Range(0, 4).Select(index => Schedules.GetAsync($"s{index}")));
        _clock.Advance(Gatherer.Patience);

        Assert.Equal([.. metas, null], (await reads).Select(schedule => schedule?.Meta));
        Assert.Equal(4, Assert.Single(Wire.Gatherings).Count);
        Assert.Equal(["s1", "s2"], Wire.Singles.Order());
    }

    [Fact]
    public async Task A_change_whose_response_is_left_out_gets_it_alone_without_a_retry()
    {
        _client.Dispose();
        Connect(gathers: true, retryFor: TimeSpan.Zero);
        var lines = Enumerable.Range(0, 2).Select(index => $$$"""{"index":{{{index}}},"status":303,"body":{}}""");
        (Wire.Response, Wire.Forwards) = (ScriptedNodes.Responds(200, $"[\n{string.Join(",\n", lines)}\n]"), true);
        _ = Schedules.DeleteAsync("hangs");
        var put = Schedules.PutAsync(Daily, new() { IfAbsent = true });
        var cutOff = Schedules.PutAsync(Daily with { Id = "unreachable" });

        _clock.Advance(Gatherer.Patience);

        Assert.Equal("a", (await put).Id);
        Assert.Equal(["a"], Wire.Singles);
        Assert.True((await Assert.ThrowsAsync<TimeMachineException>(() => cutOff)).Error.MayHaveTakenEffect);
    }

    [Fact]
    public async Task A_node_that_refuses_gatherings_of_schedules_still_gets_those_of_jobs()
    {
        Wire.Response = ScriptedNodes.Refuses(405, "E027");
        _ = Schedules.DeleteAsync("hangs");
        var put = Schedules.PutAsync(Daily);
        _clock.Advance(Gatherer.Patience);
        await put;
        Wire.Response = null;

        await Schedules.PutAsync(Daily with { Id = "b" });
        _ = _client.Jobs("other").CancelAsync("hangs");
        var create = _client.Jobs("other").CreateAsync(Job);
        _clock.Advance(Gatherer.Patience);
        await create;

        Assert.Equal(["a", "b"], Wire.Singles);
        Assert.Equal(2, Wire.Gatherings.Count);
    }

    [Fact]
    public async Task A_call_ends_while_its_neighbour_still_waits()
    {
        var body = new Pipe();
        Wire.Response = () => new() { Content = new StreamContent(body.Reader.AsStream()) };
        var (slow, quick) = (Jobs.CreateAsync(Job), Jobs.CreateAsync(Job));
        var line = $$"""{"index":1,"status":201,"body":{{ScriptedNodes.Change}}},""";

        _clock.Advance(Gatherer.Patience);
        await body.Writer.WriteAsync(Encoding.UTF8.GetBytes(line + "\n"));

        Assert.Equal(("a", false), ((await quick).Id, slow.IsCompleted));
        await body.Writer.CompleteAsync(new IOException("The connection broke."));
        Assert.True((await slow).IsCreated);
    }

    private Task<JobChange[]> CreateAsync(int count, JobSpec? job = null)
    {
        var all = Task.WhenAll(Enumerable.Range(0, count).Select(_ => Jobs.CreateAsync(job ?? Job)));
        _clock.Advance(Gatherer.Patience);
        return all;
    }

    private void Connect(bool? gathers, TimeSpan? retryFor = null)
    {
        var patience = TimeSpan.FromMinutes(5);
        _client = new(new()
        {
            Urls = { _cluster.Url },
            Handler = Wire,
            Logger = _log,
            Gather = gathers,
            GatherClock = _clock,
            RetryFor = retryFor ?? patience,
            TryTimeout = patience,
        });
        _ = Jobs.CancelAsync("hangs");
    }

    private sealed class Network() : DelegatingHandler(new SocketsHttpHandler())
    {
        public ConcurrentQueue<JsonArray> Gatherings { get; } = [];

        /// <summary>The last segment of the path of each call that was sent alone.</summary>
        public ConcurrentQueue<string> Singles { get; } = [];

        /// <summary>Replaces the response to a gathering.</summary>
        public Func<HttpResponseMessage>? Response { get; set; }

        /// <summary>Whether such a gathering still reaches the node.</summary>
        public bool Forwards { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var name = request.RequestUri!.Segments[^1];
            if (name == "hangs")
            {
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            }
            else if (name == "unreachable")
            {
                throw new HttpRequestException(HttpRequestError.ConnectionError);
            }
            else if (name == "gather")
            {
                var body = await request.Content!.ReadAsStringAsync(cancellationToken);
                Gatherings.Enqueue(JsonNode.Parse(body)!.AsArray());
                if (Response is not null)
                {
                    using var lost = Forwards ? await base.SendAsync(request, cancellationToken) : null;
                    return Response();
                }
            }
            else
            {
                Singles.Enqueue(name);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
