using System.Text.Json.Nodes;
using System.Threading.Channels;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>A running worker. The test answers each of its requests, and moves its clock.</summary>
public sealed class ReceiptTests : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<string> _errors = Channel.CreateUnbounded<string>();
    private readonly AnsweredNodes _nodes = new();
    private readonly TimeMachineClient _client;
    private readonly Task _run;

    public ReceiptTests()
    {
        _client = new(new() { Urls = { "http://a", "http://b" }, Handler = _nodes, RetryClock = _nodes.Time });
        var options = new WorkerOptions { Slots = 2, OnError = (text, _) => _errors.Writer.TryWrite(text) };
        _run = _client.Worker("r", options).RunAsync((_, _) => Task.FromResult(JobOutcome.Done), _stop.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _nodes.EndPulls();
        await _run.WaitAsync(AnsweredNodes.Patience);
        _client.Dispose();
        _nodes.Dispose();
        _stop.Dispose();
    }

    [Theory]
    [InlineData("held", "a done")]
    [InlineData("cancelled", "a release")]
    [InlineData("timed_out", "a release")]
    public async Task The_result_of_its_receipt_decides_about_a_job(string status, string report)
    {
        var pull = await GiveAsync("lost", "a");

        var receipt = await ConfirmAsync("lost", status);

        Assert.True(pull.UsesReceipts);
        Assert.True(receipt.UsesReceipts);
        Assert.Equal(pull.Host, receipt.Host);
        Assert.Null(receipt.Body["lease_ms"]);
        Assert.Equal(report, await ReportAsync());
    }

    [Fact]
    public async Task A_held_job_runs_while_the_receipt_of_another_is_repeated_on_the_next_node()
    {
        await GiveAsync("a", "b");

        var first = await ConfirmAsync("unavailable", "held");
        Assert.Equal("b done", await ReportAsync());
        var second = await ConfirmAsync("held");

        Assert.NotEqual(first.Host, second.Host);
        Assert.Equal("""["a"]""", second.Body["leases"]!.ToJsonString());
        Assert.Equal("a done", await ReportAsync());
    }

    [Fact]
    public async Task A_receipt_leaves_a_frozen_node_within_half_a_second()
    {
        await GiveAsync("a");
        var frozen = await _nodes.NextAsync("extend");

        _nodes.Time.Advance(TimeSpan.FromMilliseconds(500));

        Assert.NotEqual(frozen.Host, (await ConfirmAsync("held")).Host);
        Assert.Equal("a done", await ReportAsync());
    }

    [Fact]
    public async Task A_job_does_not_begin_on_a_response_that_has_used_up_half_of_its_lease()
    {
        await GiveAsync("a");
        var slow = await _nodes.NextAsync("extend");

        _nodes.Time.Advance(TimeSpan.FromMilliseconds(400));
        slow.Respond(JsonNode.Parse("""{"results":[{"status":"held","lease_ms":800}]}""")!);
        await ConfirmAsync("cancelled");

        Assert.Equal("a release", await ReportAsync());
    }

    [Fact]
    public async Task A_job_whose_receipt_gets_no_result_is_released()
    {
        await GiveAsync("a");
        await _nodes.NextAsync("extend");

        _nodes.Time.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal("a release", await ReportAsync());
    }

    [Fact]
    public async Task A_worker_whose_receipts_are_too_late_pulls_without_them_for_a_minute()
    {
        for (var pull = 0; pull < 2; pull++)
        {
            Assert.True((await GiveAsync("a")).UsesReceipts);
            await ConfirmAsync("lost");
        }

        Assert.Contains("without receipts", await _errors.Reader.ReadAsync(), StringComparison.Ordinal);
        await GiveAsync();
        Assert.False((await _nodes.NextAsync("pull")).UsesReceipts);
        _nodes.Time.Skip(TimeSpan.FromMinutes(1));
        _nodes.Last.Respond(JobsOf([], awaitsReceipts: false));

        Assert.True((await GiveAsync()).UsesReceipts);
    }

    [Fact]
    public async Task The_jobs_of_a_slow_plain_pull_are_extended_before_they_begin()
    {
        var pull = await _nodes.NextAsync("pull");

        _nodes.Time.Advance(TimeSpan.FromSeconds(3));
        pull.Respond(JobsOf(["lost", "a"], awaitsReceipts: false));
        await ConfirmAsync("lost", "held");

        Assert.Equal("a done", await ReportAsync());
    }

    [Fact]
    public async Task Pulls_and_reports_leave_a_frozen_node_soon_after_the_wait()
    {
        var frozen = await _nodes.NextAsync("pull");

        _nodes.Time.Advance(TimeSpan.FromSeconds(4.5));

        foreach (var id in (string[])["a", "b"])
        {
            Assert.NotEqual(frozen.Host, (await GiveAsync(id)).Host);
            await ConfirmAsync("held");
            await ReportAsync();
            Assert.NotEqual(frozen.Host, _nodes.Last.Host);
        }
    }

    internal static object JobsOf(string[] ids, bool awaitsReceipts, bool awaitsReports = false) => new
    {
        awaits_receipts = awaitsReceipts,
        awaits_reports = awaitsReports,
        jobs = ids.Select(id => JsonNode.Parse($$"""
            {"lease":"{{id}}","collection":"c","id":"{{id}}","meta":1,"webhook_id":"{{id}}","attempt":1,"fence":1,
            "trigger_time":1,"lease_ms":5000,"timeout_ms":3600000}
            """)),
    };

    private async Task<OpenRequest> GiveAsync(params string[] ids)
    {
        var pull = await _nodes.NextAsync("pull");
        pull.Respond(JobsOf(ids, awaitsReceipts: true));
        return pull;
    }

    private async Task<OpenRequest> ConfirmAsync(params string[] statuses)
    {
        var receipt = await _nodes.NextAsync("extend");
        receipt.Respond(new { results = statuses.Select(status => new { status, lease_ms = 5_000 }) });
        return receipt;
    }

    private async Task<string> ReportAsync()
    {
        var settle = await _nodes.NextAsync("settle");
        var jobs = settle.Body["jobs"]!.AsArray();
        settle.Respond(new { results = jobs.Select(_ => new { status = "settled" }) });
        return string.Join(", ", jobs.Select(job => $"{job!["lease"]} {job["outcome"]}"));
    }
}
