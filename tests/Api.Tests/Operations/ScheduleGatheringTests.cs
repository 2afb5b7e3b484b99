using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Several calls for schedules share one request.</summary>
public sealed class ScheduleGatheringTests(SharedHost shared) : IClassFixture<SharedHost>
{
    private const string Collection = "/schedule/shop/gathered";
    private const string Daily = """{"cron":"@daily","route":"hook","meta":1}""";

    [Fact]
    public async Task Each_put_gets_the_response_of_its_repeat_as_a_single_request()
    {
        string[] bodies =
        [
            "7", """{"colour":"red"}""", Daily, Daily.Replace("hook", "none", StringComparison.Ordinal),
            """{"id":"other","cron":"@daily","route":"hook","meta":1}""",
        ];
        var calls = bodies.Select((body, i) =>
            $$"""{"action":"put","id":"s{{i}}","body":{{body}},"idempotency_key":"k{{i}}"}""");

        var answer = await shared.Host.SendAsync("POST", Collection + "/gather", $"[{string.Join(',', calls)}]");

        var results = answer.Json["results"]!.AsArray().OrderBy(result => (int)result!["index"]!).ToList();
        Assert.Equal(201, (int)results[2]!["status"]!);
        foreach (var (i, body) in bodies.Index())
        {
            var alone = await shared.Host.SendAsync("PUT", $"{Collection}/s{i}", body, ("Idempotency-Key", $"k{i}"));
            Assert.Equal(($"{alone.Status}", $"{alone.Json}"), ($"{results[i]!["status"]}", $"{results[i]!["body"]}"));
        }
    }

    [Fact]
    public async Task At_most_16_reads_run_at_once()
    {
        await using var host = await ApiHost.StartAsync();
        var begunCount = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Grains.BeforeSchedule = method =>
        {
            // The calls begin in their order, and no read ends before the delete has begun.
            if (method == "DeleteAsync")
            {
                begunCount.SetResult(host.Grains.CountOf("GetAsync"));
            }

            return begunCount.Task.WaitAsync(TestContext.Current.CancellationToken);
        };
        var calls = Enumerable.Repeat("get", 40).Append("delete")
            .Select(static action => $$"""{"action":"{{action}}","id":"a"}""");

        await host.SendAsync("POST", Collection + "/gather", $"[{string.Join(',', calls)}]");

        Assert.Equal((16, 40), (await begunCount.Task, host.Grains.CountOf("GetAsync")));
    }

    [Theory]
    [InlineData(Keys.Reader, "get get", 200)]
    [InlineData(Keys.Reader, "get delete", 403)]
    [InlineData(Keys.Writer, "delete delete", 200)]
    [InlineData(Keys.Writer, "delete get", 403)]
    public async Task The_key_needs_the_scope_of_each_call(string key, string actions, int status)
    {
        await using var host = await ApiHost.StartAsync(Keys.Options());
        var calls = actions.Split(' ').Select(static action => $$"""{"action":"{{action}}","id":"a"}""");
        var body = $"[{string.Join(',', calls)}]";

        var answer = await host.SendAsync("POST", Collection + "/gather", body, Keys.Header(key));

        Assert.Equal(status, answer.Status);
    }

    [Theory]
    [InlineData("[]", "1 to 256")]
    [InlineData("""[{"action":"get"}]""", "action and id")]
    [InlineData("""[{"action":"run","id":"a"}]""", "put, get")]
    [InlineData("""[{"action":"delete","id":"a","body":{}}]""", "body is not taken")]
    [InlineData("""[{"action":"get","id":"a","if_version":1}]""", "if_version is not taken")]
    [InlineData("""[{"action":"get","id":"a","if_absent":true}]""", "if_absent is not taken")]
    [InlineData("""[{"action":"delete","id":"a","if_version":"1"}]""", "an integer")]
    [InlineData("""[{"action":"put","id":"a","if_absent":1}]""", "true or false")]
    public async Task A_malformed_gathering_is_refused_as_a_whole(string body, string reason)
    {
        var answer = await shared.Host.SendAsync("POST", Collection + "/gather", body);

        Assert.Equal(400, answer.Status);
        Assert.Contains(reason, answer.Text, StringComparison.Ordinal);
    }
}
