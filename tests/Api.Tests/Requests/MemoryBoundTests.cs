using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Api.Http;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Requests;

/// <summary>Requests and responses with the smallest memory budgets.</summary>
public sealed class MemoryBoundTests : IAsyncLifetime
{
    private const int Mib = 1024 * 1024;
    private const string Route = "/route/shop/work";
    private const string Schedules = "/schedule/shop/reports";
    private const string Daily = """{"cron":"@daily","route":"hook","meta":1}""";
    private static readonly string LargeMeta = $"\"{new string('a', 200_000)}\"";
    private static readonly ResponseOwner Pages = new("shop", ResponseKind.Page);
    private readonly FakeTimeProvider _clock = new();
    private readonly BodyBudget _bodies = new(64 * Mib);
    private ResponseBudget _responses = null!;
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _responses = new ResponseBudget(new ApiMemoryOptions { ResponseBytesMax = 24 * Mib }, _clock);
        _host = await ApiHost.StartAsync(addMore: services => services.AddSingleton(_bodies).AddSingleton(_responses));
        await _host.SendAsync("PUT", Route, """{"type":"pull"}""");
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task Cancels_and_workers_go_on_while_creates_fill_the_memory_for_bodies()
    {
        await _host.PutJobAsync("a");
        Assert.True(_bodies.TryTake("shop", 34 * Mib, isSmall: true));
        const string Calls = """
            [{"cancel":"a"},{"create":{"delay_ms":1,"route":"hook"}},{"action":"run","id":"none"},
             {"action":"put","id":"b","body":{"delay_ms":1,"route":"hook"}}]
            """;

        var gathered = await _host.SendAsync("POST", ApiHost.Collection + "/gather", Calls);

        var results = gathered.Json["results"]!.AsArray().OrderBy(static result => (int)result!["index"]!);
        Assert.Equal([200, 429, 404, 429], results.Select(static result => (int)result!["status"]!));
        Assert.Equal(200, (await PullAsync()).Status);
        Assert.Equal(0, _bodies.Reserve.TakenBytes);
    }

    [Fact]
    public async Task Gathered_reads_and_deletes_of_schedules_go_on_while_the_memory_for_bodies_is_full()
    {
        await _host.SendAsync("PUT", Schedules + "/a", Daily);
        await _host.SendAsync("PUT", Schedules + "/b", Daily);
        Assert.True(_bodies.TryTake("shop", 34 * Mib, isSmall: true));

        var statuses = await GatherSchedulesAsync(
            ["""{"action":"get","id":"a"}""", """{"action":"delete","id":"b"}""", PutOf(1)]);

        Assert.Equal([200, 200, 429], statuses);
        Assert.Equal(429, (await _host.SendAsync("PUT", Schedules + "/c", Daily)).Status);
        Assert.Equal(0, _bodies.Reserve.TakenBytes);
    }

    [Theory]
    [InlineData(1, new[] { 201 })]
    [InlineData(0, new[] { 201, 303 })]
    public async Task Gathered_puts_of_schedules_succeed_while_responses_fill_the_memory(int freeMib, int[] expected)
    {
        _responses.Add(Pages, (24 - freeMib) * Mib);

        var statuses = await GatherSchedulesAsync(Enumerable.Range(0, 100).Select(PutOf));

        Assert.Equal(expected, statuses.Distinct().Order());
        Assert.Equal(200, (await _host.SendAsync("GET", Schedules + "/s99")).Status);
    }

    [Fact]
    public async Task The_largest_batch_fits_beside_another_request()
    {
        _bodies.TryTake("shop", Mib, isSmall: false);
        var batch = """[{"delay_ms":1000,"route":"hook"}]""".PadLeft(32 * Mib);

        var answer = await _host.SendAsync("POST", ApiHost.Collection + "/batch", batch);

        Assert.Equal(200, answer.Status);
    }

    [Fact]
    public async Task A_page_waits_briefly_for_its_share_and_does_not_block_other_databases()
    {
        _responses.Add(Pages, 10 * Mib);
        var first = _responses.TryTakeAsync(Pages, 5 * Mib).AsTask();
        var second = _responses.TryTakeAsync(Pages, 5 * Mib).AsTask();
        Assert.Equal(200, (await _host.SendAsync("GET", "/job/other/timeouts")).Status);

        _responses.Add(Pages, -5 * Mib);
        _clock.Advance(ResponseBudget.WaitMax);

        Assert.True(await first);
        Assert.False(await second);
    }

    [Fact]
    public async Task Only_large_reads_and_pulls_are_refused_while_responses_fill_the_memory()
    {
        await _host.PutJobAsync("small");
        await CreateDueAsync(count: 1);
        _responses.Add(Pages, 24 * Mib);

        Assert.Equal(200, (await _host.SendAsync("GET", ApiHost.Collection + "/small")).Status);
        Assert.Equal("E015", (await _host.SendAsync("GET", ApiHost.Collection + "/0")).Code);
        Assert.Equal("E015", (await PullAsync()).Code);

        _responses.Add(Pages, -24 * Mib);
        Assert.Equal(1, (int)Assert.Single(JobsOf(await PullAsync()))!["attempt"]!);
    }

    [Fact]
    public async Task A_response_that_does_not_fit_the_buffer_of_its_connection_needs_memory()
    {
        await _host.PutJobAsync("medium", $"\"{new string('a', 20_000)}\"");
        _responses.Add(Pages, 24 * Mib);

        Assert.Equal("E015", (await _host.SendAsync("GET", ApiHost.Collection + "/medium")).Code);
    }

    [Fact]
    public async Task A_pull_of_large_jobs_claims_only_those_that_it_returns()
    {
        await CreateDueAsync(count: 40);

        var pulled = await PullAsync();

        var claimed = await _host.SendAsync("GET", ApiHost.Collection + "?state=claimed");
        Assert.Equal(11, JobsOf(pulled).Count);
        Assert.Equal(11, JobsOf(claimed).Count);
    }

    [Fact]
    public async Task Many_lists_of_large_jobs_take_turns_and_arrive_intact()
    {
        await CreateDueAsync(count: 30);

        var pages = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _host.SendAsync("GET", ApiHost.Collection)));

        Assert.All(pages, page => Assert.InRange(JobsOf(page).Count, 21, 27));
        Assert.All(pages.SelectMany(JobsOf), job => Assert.Equal(LargeMeta, job!["meta"]!.ToJsonString()));
    }

    private static JsonArray JobsOf(ApiAnswer answer) => answer.Json["jobs"]!.AsArray();

    private static string PutOf(int number) => $$"""{"action":"put","id":"s{{number}}","body":{{Daily}}}""";

    private async Task<IEnumerable<int>> GatherSchedulesAsync(IEnumerable<string> calls)
    {
        var answer = await _host.SendAsync("POST", Schedules + "/gather", $"[{string.Join(',', calls)}]");
        Assert.Equal(200, answer.Status);
        return answer.Json["results"]!.AsArray().OrderBy(static result => (int)result!["index"]!)
            .Select(static result => (int)result!["status"]!);
    }

    private Task<ApiAnswer> PullAsync() => _host.SendAsync("POST", Route + "/pull", """{"max":1000}""");

    private async Task CreateDueAsync(int count)
    {
        var job = $$"""{"route":"work","delay_ms":100,"meta":{{LargeMeta}}}""";
        for (var i = 0; i < count; i++)
        {
            await _host.SendAsync("PUT", $"{ApiHost.Collection}/{i}", job);
        }

        await _host.Cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));
    }
}
