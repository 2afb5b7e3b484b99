using System.Diagnostics;
using System.Net.Sockets;
using static TimeMachine.Clients.Tests.Client.ScriptedNodes;

namespace TimeMachine.Clients.Tests.Client;

public sealed class RetryTests
{
    private static readonly JobSpec Job = new() { Id = "a", Delay = TimeSpan.Zero, Route = "hook", Meta = "1" };

    [Fact]
    public async Task An_unknown_outcome_is_repeated_on_the_next_node_with_the_same_key()
    {
        using var nodes = new ScriptedNodes(
            Breaks, Refuses(503, "E017"), Responds(504, "<html>"), IsDown, Responds(201, Change));
        using var client = nodes.Connect();

        await client.Jobs("c").CreateAsync(Job);
        await client.Jobs("c").CreateAsync(Job);

        Assert.Equal(["a", "b"], nodes.Seen.Take(2).Select(request => request.Url.Host));
        Assert.Equal("/proxy/job/default/c", nodes.Seen[1].Url.AbsolutePath);
        Assert.Equal(
            [5, 1], nodes.Seen.CountBy(request => request.Headers["Idempotency-Key"]).Select(key => key.Value));
        Assert.Equal("Bearer the-key", nodes.Seen[0].Headers["Authorization"]);
    }

    [Fact]
    public async Task An_overloaded_cluster_gets_no_request_before_its_retry_after()
    {
        using var nodes = new ScriptedNodes(Refuses(429, "E015", 7), Responds(201, Change));

        await CreateAsync(nodes);

        Assert.InRange(nodes.Seen[1].AtSeconds, 7, 7.1);
    }

    [Fact]
    public async Task An_unavailable_node_gets_no_request_before_its_retry_after_but_the_others_do()
    {
        using var nodes = new ScriptedNodes(Refuses(503, "E018", 7), Refuses(503, "E018", 9), Responds(201, Change));

        await CreateAsync(nodes);

        Assert.Equal(0, nodes.Seen[1].AtSeconds);
        Assert.Equal(("a", 7), (nodes.Seen[2].Url.Host, (int)nodes.Seen[2].AtSeconds));
    }

    [Fact]
    public async Task A_retry_after_beyond_the_time_limit_fails_at_once()
    {
        using var nodes = new ScriptedNodes(Refuses(429, "E015", 31));

        var error = await ErrorOfAsync(nodes);

        Assert.Equal((TimeSpan.FromSeconds(31), false), (error.RetryAfter, error.MayHaveTakenEffect));
        Assert.Single(nodes.Seen);
    }

    [Fact]
    public async Task A_reset_just_after_the_connect_is_repeated()
    {
        using var nodes = new ScriptedNodes(
            static () => throw new SocketException((int)SocketError.NotConnected), Responds(201, Change));
        using var client = nodes.Connect();

        await client.Jobs("c").CreateAsync(Job);

        Assert.Equal(["a", "b"], nodes.Seen.Select(request => request.Url.Host));
    }

    [Fact]
    public async Task A_change_that_may_have_happened_is_not_repeated_after_the_cluster_forgets_its_key()
    {
        using var nodes = new ScriptedNodes(Breaks, IsDown);

        var error = await ErrorOfAsync(nodes, retryForSeconds: 600);

        Assert.True(error.MayHaveTakenEffect);
        Assert.InRange(nodes.Seen[^1].AtSeconds, 40, 45);
    }

    [Fact]
    public async Task A_change_with_an_internal_error_may_have_happened_and_is_not_repeated()
    {
        using var nodes = new ScriptedNodes(Refuses(500, "E017"));

        var error = await ErrorOfAsync(nodes);

        Assert.True(error.MayHaveTakenEffect);
        Assert.Single(nodes.Seen);
    }

    [Fact]
    public async Task A_timeout_while_connecting_has_changed_nothing()
    {
        using var nodes = new ScriptedNodes(() => throw new TaskCanceledException("", new TimeoutException()));

        Assert.False((await ErrorOfAsync(nodes)).MayHaveTakenEffect);
    }

    [Fact]
    public async Task A_change_that_was_never_sent_is_repeated_for_the_whole_time()
    {
        using var nodes = new ScriptedNodes(IsDown);

        var error = await ErrorOfAsync(nodes, retryForSeconds: 600);

        Assert.False(error.MayHaveTakenEffect);
        Assert.InRange(nodes.Seen[^1].AtSeconds, 595, 600);
    }

    [Theory]
    [InlineData(401, "E024", true)]
    [InlineData(507, "E051", true)]
    [InlineData(404, "E010", true)]
    [InlineData(409, "E003", false)]
    public async Task A_refusal_after_a_lost_response_proves_nothing_unless_it_is_about_the_job(
        int status, string code, bool mayHaveTakenEffect)
    {
        using var nodes = new ScriptedNodes(Breaks, Refuses(status, code));

        var error = await ErrorOfAsync(nodes);

        Assert.Equal((code, mayHaveTakenEffect, 2), (error.Code, error.MayHaveTakenEffect, nodes.Seen.Count));
    }

    [Theory]
    [InlineData(200, "<html>Please log in</html>", true)]
    [InlineData(200, "{}", true)]
    [InlineData(302, "", false)]
    [InlineData(404, "not found", false)]
    public async Task A_response_from_something_else_than_a_node_is_never_a_result(int status, string body, bool isOpen)
    {
        using var nodes = new ScriptedNodes(Responds(status, body));
        using var client = nodes.Connect();

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => client.Jobs("c").CancelAsync("a"));

        Assert.Equal(isOpen, failure.Error.MayHaveTakenEffect);
    }

    [Fact]
    public async Task A_request_without_a_key_is_repeated_only_if_it_had_no_effect()
    {
        using var nodes = new ScriptedNodes(IsDown, Refuses(503, "E018"), Breaks, Responds(201, "{}"));
        using var client = nodes.Connect();

        await Assert.ThrowsAsync<TimeMachineException>(
            () => client.SendAsync(new RestRequest(HttpMethod.Post, "/key", "{}") { IsRepeatable = false }));

        Assert.Equal(3, nodes.Seen.Count);
    }

    [Fact]
    public async Task A_failed_node_is_avoided_by_later_calls_for_a_while()
    {
        using var nodes = new ScriptedNodes(IsDown, Responds(201, Change));
        using var client = nodes.Connect();

        await client.Jobs("c").CreateAsync(Job);
        await client.Jobs("c").CreateAsync(Job);
        nodes.Time.Advance(TimeSpan.FromMinutes(1));
        await client.Jobs("c").CreateAsync(Job);

        Assert.Equal(["a", "b", "b", "a"], nodes.Seen.Select(request => request.Url.Host));
    }

    [Fact]
    public async Task A_node_that_hangs_for_the_whole_time_does_not_keep_the_other_one_from_being_tried()
    {
        ScriptedNodes nodes = null!;
        nodes = new ScriptedNodes(Hang, Responds(200, """{"jobs":[],"cursor":null}"""));
        using var client = nodes.Connect();

        Assert.Empty(await client.Jobs("c").ListAsync().ToListAsync());

        Assert.Equal(["a", "b"], nodes.Seen.Select(request => request.Url.Host));

        HttpResponseMessage Hang()
        {
            nodes.Time.Advance(TimeSpan.FromHours(1));
            throw new TaskCanceledException();
        }
    }

    [Fact]
    public async Task A_batch_is_repeated_until_each_job_has_a_final_result()
    {
        var stored = Change.Replace("{", """{"status":201,""", StringComparison.Ordinal);
        const string Unknown = """{"status":503,"error":"?","code":"E017"}""";
        const string Invalid = """{"status":400,"error":"No.","code":"E001"}""";
        using var nodes = new ScriptedNodes(
            Responds(200, $$"""{"results":[{{stored}},{{Unknown}},{{Invalid}}]}"""),
            Responds(200, $$"""{"results":[{{Unknown}},{{stored}},{{Invalid}}]}"""));
        using var client = nodes.Connect();

        var failure =
            await Assert.ThrowsAsync<JobBatchException>(() => client.Jobs("c").CreateManyAsync([Job, Job, Job]));

        Assert.Equal([null, null, "E001"], failure.Results.Select(result => result.Error?.Code));
        Assert.True(failure.Error.MayHaveTakenEffect);
        Assert.Equal(2, nodes.Seen.Count);
        Assert.Single(nodes.Seen.DistinctBy(request => (request.Body, request.Headers["Idempotency-Key"])));
    }

    [Fact]
    public async Task Jobs_after_a_failed_batch_are_reported_as_not_sent()
    {
        using var nodes = new ScriptedNodes(Breaks);
        using var client = nodes.Connect(retryForSeconds: 0);

        var failure = await Assert.ThrowsAsync<JobBatchException>(
            () => client.Jobs("c").CreateManyAsync(Enumerable.Repeat(Job, 1_001)));

        Assert.Equal([1_000, 1], failure.Results.CountBy(job => job.Error!.MayHaveTakenEffect).Select(n => n.Value));
    }

    [Fact]
    public async Task The_current_trace_is_passed_on()
    {
        using var nodes = new ScriptedNodes(Responds(201, Change));
        using var activity = new Activity("checkout").Start();

        await CreateAsync(nodes);

        Assert.Equal(activity.Id, nodes.Seen[0].Headers["traceparent"]);
    }

    private static async Task CreateAsync(ScriptedNodes nodes, int retryForSeconds = 30)
    {
        using var client = nodes.Connect(retryForSeconds);
        await client.Jobs("c").CreateAsync(Job);
    }

    private static async Task<RequestError> ErrorOfAsync(ScriptedNodes nodes, int retryForSeconds = 30) =>
        (await Assert.ThrowsAsync<TimeMachineException>(() => CreateAsync(nodes, retryForSeconds))).Error;
}
