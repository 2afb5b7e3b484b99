using System.Text.Json.Nodes;
using System.Threading.Channels;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>A worker with one running job. The test answers each of its requests, and moves its clock.</summary>
public sealed class RenewalTests : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource<CancellationToken> _begun = new();
    private readonly TaskCompletionSource<JobOutcome> _result = new();
    private readonly AnsweredNodes _nodes = new();
    private readonly TimeMachineClient _client;
    private Task _run = Task.CompletedTask;

    public RenewalTests() =>
        _client = new(new() { Urls = { "http://a" }, Handler = _nodes, RetryClock = _nodes.Time });

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _nodes.EndPulls();
        await _run.WaitAsync(AnsweredNodes.Patience);
        _client.Dispose();
        _nodes.Dispose();
        _stop.Dispose();
    }

    [Fact]
    public async Task Leases_are_extended_to_the_renewal_after_a_third_of_it()
    {
        await BeginAsync(new() { Renewal = TimeSpan.FromSeconds(6) });

        var first = await ExtendAsync(TimeSpan.FromSeconds(1), "held", leaseMs: 6_000);
        var second = await ExtendAsync(TimeSpan.FromSeconds(2), "held", leaseMs: 6_000);

        Assert.Equal([6_000, 6_000], [(int)first["lease_ms"]!, (int)second["lease_ms"]!]);
        Assert.Equal("done", await FinishAsync());
    }

    [Theory]
    [InlineData(999)]
    [InlineData(3_600_001)]
    [InlineData(-1)]
    public void A_renewal_outside_its_range_is_refused(int renewalMs) => Assert.Throws<ArgumentOutOfRangeException>(
        () => _client.Worker("r", new() { Renewal = TimeSpan.FromMilliseconds(renewalMs) }));

    [Theory]
    [InlineData(false, null, null, 30_000)]
    [InlineData(true, null, 300_000, 300_000)]
    [InlineData(true, 30, null, 30_000)]
    [InlineData(true, 5, null, 5_000)]
    public async Task Under_a_debugger_even_the_first_lease_is_long_unless_the_renewal_is_set(
        bool isDebugged, int? renewalSeconds, int? receiptMs, int renewalMs)
    {
        WorkerOptions options = renewalSeconds is { } set ? new() { Renewal = TimeSpan.FromSeconds(set) } : new();

        var receipt = await BeginAsync(options with { IsDebugged = () => isDebugged });
        var extend = await ExtendAsync(TimeSpan.FromSeconds(1), "held");

        Assert.Equal((receiptMs, renewalMs), ((int?)receipt["lease_ms"], (int)extend["lease_ms"]!));
        Assert.Equal("done", await FinishAsync());
    }

    [Theory]
    [InlineData(40, 3_600_000, false)]
    [InlineData(600, 3_600_000, false)]
    [InlineData(3_601, 3_600_000, true)]
    [InlineData(90 * 86_400, int.MaxValue, false)]
    public async Task A_stall_stops_a_job_only_if_its_timeout_is_over(int stallSeconds, int timeoutMs, bool isStopped)
    {
        await BeginAsync(new(), timeoutMs);

        await ExtendAsync(TimeSpan.FromSeconds(stallSeconds), "held");

        Assert.Equal(isStopped, (await _begun.Task).IsCancellationRequested);
        Assert.Equal("done", await FinishAsync());
    }

    [Fact]
    public async Task A_job_is_postponed_if_no_node_confirms_its_lease_after_a_stall()
    {
        await BeginAsync(new());
        var token = await _begun.Task;

        await ExtendAsync(TimeSpan.FromMinutes(1), "unavailable");
        for (var step = 0; step < 40 && !token.IsCancellationRequested; step++)
        {
            await ExtendAsync(TimeSpan.FromMilliseconds(250), "unavailable");
        }

        Assert.True(token.IsCancellationRequested);
        _result.SetCanceled(token);
        Assert.Equal("postpone", await FinishAsync());
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    public async Task A_series_of_stalls_stops_a_job_unless_a_node_confirms_its_lease_or_a_debugger_steps(
        bool isDebugged, bool isEachFifthHeld, bool isStopped)
    {
        await BeginAsync(new() { IsDebugged = () => isDebugged });

        for (var stall = 0; stall < 50; stall++)
        {
            var status = isEachFifthHeld && stall % 5 == 0 ? "held" : "unavailable";
            await ExtendAsync(TimeSpan.FromSeconds(1), status, leaseMs: 3_000);
        }

        Assert.Equal(isStopped, (await _begun.Task).IsCancellationRequested);
        Assert.Equal("done", await FinishAsync());
    }

    [Fact]
    public async Task A_handler_that_returns_done_after_it_was_told_to_stop_has_succeeded()
    {
        await BeginAsync(new());

        await ExtendAsync(TimeSpan.FromSeconds(1), "cancelled");
        await ExtendAsync(TimeSpan.FromSeconds(5), "cancelled");

        Assert.Equal("done", await FinishAsync());
        Assert.False(_log.Reader.TryRead(out _));
    }

    /// <returns>The body of the receipt.</returns>
    private async Task<JsonNode> BeginAsync(WorkerOptions options, int timeoutMs = 3_600_000)
    {
        options = options with { Slots = 1, OnError = (text, _) => _log.Writer.TryWrite(text) };
        _run = _client.Worker("r", options).RunAsync(HandleAsync, _stop.Token);
        (await _nodes.NextAsync("pull")).Respond(JsonNode.Parse($$"""
            {"awaits_receipts":true,"jobs":[{"lease":"a","collection":"c","id":"a","meta":1,
            "webhook_id":"w","attempt":1,"fence":1,"trigger_time":1,"lease_ms":5000,"timeout_ms":{{timeoutMs}}}]}
            """)!);
        var receipt = await ExtendAsync(TimeSpan.Zero, "held", leaseMs: 5_000);
        await _begun.Task.WaitAsync(AnsweredNodes.Patience);
        return receipt;
    }

    private Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
    {
        _begun.SetResult(token);
        return _result.Task;
    }

    /// <summary>The worker tells a handler to stop before it sends the extend of the same tick.</summary>
    private async Task<JsonNode> ExtendAsync(TimeSpan after, string status, int leaseMs = 30_000)
    {
        _nodes.Time.Skip(after);
        var extend = await _nodes.NextAsync("extend");
        extend.Respond(new { results = new[] { new { status, lease_ms = leaseMs } } });
        return extend.Body;
    }

    private async Task<string?> FinishAsync()
    {
        _result.TrySetResult(JobOutcome.Done);
        var settle = await _nodes.NextAsync("settle");
        settle.Respond(new { results = new[] { new { status = "settled" } } });
        return (string?)settle.Body["jobs"]![0]!["outcome"];
    }
}
