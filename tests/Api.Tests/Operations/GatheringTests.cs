using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Several changes of jobs share one request.</summary>
public sealed class GatheringTests(SharedHost shared) : IClassFixture<SharedHost>
{
    private const string Path = ApiHost.Collection + "/gather";
    private const string Job = """{"delay_ms":3600000,"route":"hook"}""";

    [Fact]
    public async Task Each_call_gets_the_response_of_its_repeat_as_a_single_request()
    {
        string[] jobs =
        [
            "7", """{"colour":"red"}""", Job, """{"delay_ms":1,"route":"none"}""", """{"id":"\ud800"}""",
            WithMeta(new string('[', 99) + new string(']', 99)), WithMeta($"\"{new string('x', 300_000)}\""), Job,
        ];
        var calls = jobs.Select((job, i) => $$"""{"create":{{job}},"cancel":null,"idempotency_key":"k{{i}}"}""");

        var results = await GatherAsync(shared.Host, calls);

        Assert.Equal([2, 7], results.Where(result => (int)result["status"]! == 201).Select(IndexOf));
        foreach (var (i, job) in jobs.Index())
        {
            var alone = await shared.Host.SendAsync("POST", ApiHost.Collection, job, ("Idempotency-Key", $"k{i}"));
            Assert.Equal(($"{alone.Status}", $"{alone.Json}"), ($"{results[i]["status"]}", $"{results[i]["body"]}"));
        }
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("[]", "1 to 256")]
    [InlineData("[[]]", "array of calls")]
    [InlineData("[{}]", "either create or cancel")]
    [InlineData("""[{"cancel":"a","create":1}]""", "either create or cancel")]
    [InlineData("""[{"cancel":"a","cancel":"b"}]""", "only once")]
    [InlineData("""[{"cancel":"a","if_match":1}]""", "if_match")]
    [InlineData("""[{"cancel":"a"},{"cancel":1}]""", "At index 1: cancel must be a string")]
    [InlineData("""[{"cancel":"\ud800"}]""", "valid Unicode")]
    [InlineData("""[{"\ud800":1}]""", "valid Unicode")]
    [InlineData("""[{"cancel":"a"}]]""", "not valid JSON")]
    [InlineData("""[{"action":"run"}]""", "action and id")]
    [InlineData("""[{"action":"run","id":"a","cancel":"a"}]""", "action and id")]
    [InlineData("""[{"action":"fly","id":"a"}]""", "put, move, run")]
    [InlineData("""[{"action":"run","id":"a","body":{}}]""", "body is not taken")]
    [InlineData("""[{"create":{},"debounce":true}]""", "debounce is not taken")]
    [InlineData("""[{"create":{},"if_version":1}]""", "if_version is not taken")]
    [InlineData("""[{"create":{},"if_absent":true}]""", "if_absent is not taken")]
    [InlineData("""[{"action":"put","id":"a","if_schedules_idle":true}]""", "if_schedules_idle is not taken")]
    [InlineData("""[{"cancel":"a","if_version":"1"}]""", "an integer")]
    [InlineData("""[{"action":"put","id":"a","debounce":1}]""", "true or false")]
    [InlineData("""[{"action":"put","id":"a","wait_max_ms":1.5}]""", "an integer")]
    public async Task A_malformed_gathering_is_refused_as_a_whole(string body, string reason)
    {
        var answer = await shared.Host.SendAsync("POST", Path, body);

        Assert.Equal(400, answer.Status);
        Assert.Contains(reason, answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(256, 200)]
    [InlineData(257, 400)]
    public async Task The_number_of_calls_is_limited(int count, int status)
    {
        var body = $"[{string.Join(',', Enumerable.Repeat("""{"cancel":".."}""", count))}]";

        Assert.Equal(status, (await shared.Host.SendAsync("POST", Path, body)).Status);
    }

    [Fact]
    public async Task A_slow_call_does_not_hold_back_the_other_results()
    {
        var (calls, token) = (new PreparedCancels(), TestContext.Current.CancellationToken);
        await using var host = await ApiHost.StartAsync(addMore: services => services.AddSingleton<IJobCalls>(calls));
        using var http = new HttpClient { Timeout = TimeSpan.FromMinutes(5) };
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(host.Address, Path))
        {
            Content = new StringContent("""[{"cancel":"slow"},{"cancel":"busy"}]""", null, ApiHost.Json),
            Headers = { { "Time-Machine-Leads", "?" } },
        };

        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(token));
        var early = await lines.ReadLineAsync(token) + await lines.ReadLineAsync(token);
        calls.Slow.SetException(new TimeoutException());
        var whole = JsonNode.Parse(early + await lines.ReadToEndAsync(token))!;

        Assert.StartsWith("""{"results":[{"index":1,"status":429,"retry_after":3,""", early, StringComparison.Ordinal);
        Assert.Equal(ErrorCodes.OutcomeUnknown, (string?)whole["results"]![1]!["body"]!["code"]);
        Assert.Equal(["3:Bg=="], response.Headers.GetValues("Time-Machine-Leads"));
    }

    [Fact]
    public async Task Each_call_has_its_own_trace()
    {
        string[] calls =
        [
            $$"""{"create":{{Job}},"traceparent":"first","tracestate":"a=1"}""",
            $$"""{"create":{{Job}},"traceparent":"second"}""",
            $$"""{"create":{{Job}}}""",
        ];

        await GatherAsync(shared.Host, calls, ("traceparent", $"00-{new string('1', 32)}-{new string('2', 16)}-01"));

        Assert.Equal(
            [("first", "a=1"), ("second", null), (null, null)],
            shared.Host.Grains.Received<RequestOptions>()[^3..].Select(seen => (seen.TraceParent, seen.TraceState)));
    }

    [Fact]
    public async Task The_key_of_a_gathering_makes_its_calls_without_keys_repeatable()
    {
        var calls = Enumerable.Repeat($$"""{"create":{{Job}}}""", 2);
        var key = new string('k', Limits.IdempotencyKeyCharsMax);

        var (first, repeated, other) = (await IdsAsync(key), await IdsAsync(key), await IdsAsync("other"));

        Assert.Equal(first, repeated);
        Assert.Equal(4, first.Union(other).Count());

        async Task<List<string>> IdsAsync(string key) =>
            (await GatherAsync(shared.Host, calls, ("Idempotency-Key", key)))
                .ConvertAll(static result => (string)result["body"]!["id"]!);
    }

    private static string WithMeta(string meta) => $$"""{"delay_ms":1,"route":"hook","meta":{{meta}}}""";

    private static int IndexOf(JsonNode result) => (int)result["index"]!;

    private static async Task<List<JsonNode>> GatherAsync(
        ApiHost host, IEnumerable<string> calls, params (string, string)[] headers)
    {
        var answer = await host.SendAsync("POST", Path, $"[{string.Join(',', calls)}]", headers);
        return [.. answer.Json["results"]!.AsArray().OfType<JsonNode>().OrderBy(IndexOf)];
    }

    private sealed class PreparedCancels : IJobCalls
    {
        public TaskCompletionSource<JobReply> Slow { get; } = new();

        public async Task<JobReply> DeleteAsync(CollectionName name, string id, RequestOptions? options) => id == "slow"
            ? await Slow.Task.WaitAsync(TimeSpan.FromMinutes(5))
            : new JobReply { Error = new(ErrorCodes.Overloaded, "It is busy.") { RetryAfterMs = 2_500 } };

        public bool[] FindLedVNodes() => [false, true, true];

        public Task<JobReply> CreateAsync(CollectionName name, JobSpec job, RequestOptions? options) =>
            throw new NotSupportedException();

        public Task<JobReply> PutAsync(CollectionName name, JobSpec job, RequestOptions? options) =>
            throw new NotSupportedException();

        public Task<JobReply> GetAsync(CollectionName name, string id) => throw new NotSupportedException();

        public Task<BatchReply> CreateManyAsync(
            CollectionName name, ImmutableArray<JobSpec> jobs, RequestOptions? options) =>
            throw new NotSupportedException();
    }
}
