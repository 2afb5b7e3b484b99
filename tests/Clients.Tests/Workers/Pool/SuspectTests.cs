using System.Text.Json.Nodes;
using System.Threading.Channels;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Workers.Pool;

/// <summary>A worker gets jobs that have lost their workers. The test answers each of its requests.</summary>
public sealed class SuspectTests : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource<JobOutcome> _slow = new();
    private readonly TaskCompletionSource _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly AnsweredNodes _nodes = new();
    private readonly TimeMachineClient _client;
    private readonly Task _run;

    public SuspectTests()
    {
        _client = new(new() { Urls = { "http://a" }, Handler = _nodes, RetryClock = _nodes.Time });
        var options = new WorkerOptions { Process = new(), OnError = (text, _) => _log.Writer.TryWrite(text) };
        _run = _client.Worker("r", options with { StopWithin = TimeSpan.FromHours(1) }).RunAsync(Handle, _stop.Token);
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

    [Fact]
    public async Task A_second_suspect_gets_no_receipt_until_the_first_is_settled()
    {
        await GiveAsync(("a", 2));
        await ConfirmAsync("a");
        var report = await _nodes.NextAsync("settle");

        await GiveAsync(("b", 2));

        await SettleAsync("b decline");
        report.Respond(ResultsOf(1, "settled"));
        Assert.Equal(
            "The job c/a was running when its worker was lost, 2 times in a row. It runs again.",
            await _log.Reader.ReadAsync());
        var second = await _log.Reader.ReadAsync().AsTask().WaitAsync(AnsweredNodes.Patience);
        Assert.StartsWith("The job c/b is declined.", second, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_suspect_is_postponed_as_soon_as_its_worker_stops()
    {
        await GiveAsync(("slow", 2));
        await ConfirmAsync("slow");
        await _began.Task.WaitAsync(AnsweredNodes.Patience);

        await _stop.CancelAsync();

        await SettleAsync("slow postpone");
    }

    [Fact]
    public async Task A_job_whose_next_crash_is_its_last_runs_alone()
    {
        await GiveAsync(("new", 0), ("last", 3));

        await SettleAsync("new release");
        await ConfirmAsync("last");
        await SettleAsync("last done");

        await GiveAsync(("new", 0));
        await ConfirmAsync("new");
        await SettleAsync("new done");
    }

    [Fact]
    public async Task Such_a_job_is_released_until_the_running_ones_have_ended()
    {
        await GiveAsync(("slow", 0));
        await ConfirmAsync("slow");

        await GiveAsync(("last", 3));
        await SettleAsync("last release");
        _slow.SetResult(JobOutcome.Done);
        await SettleAsync("slow done");

        await GiveAsync(("last", 3));
        await ConfirmAsync("last");
        await SettleAsync("last done");
    }

    [Fact]
    public async Task A_long_suspect_keeps_other_jobs_waiting_only_for_a_minute()
    {
        await GiveAsync(("slow", 3));
        await ConfirmAsync("slow");
        _nodes.Time.Skip(TimeSpan.FromMinutes(1));

        var pull = await _nodes.NextAsync("pull");

        pull.Respond(new { jobs = Array.Empty<int>() });
        _slow.SetResult(JobOutcome.Done);
        var report = await _nodes.NextAsync("settle");
        report.Respond(ResultsOf(1, "settled"));
    }

    private Task<JobOutcome> Handle(PulledJob job, CancellationToken token)
    {
        _began.TrySetResult();
        return job.Id == "slow" ? _slow.Task.WaitAsync(token) : Task.FromResult(JobOutcome.Done);
    }

    private static object ResultsOf(int count, string status) =>
        new { results = Enumerable.Repeat(new { status, lease_ms = 3_600_000 }, count) };

    private async Task GiveAsync(params (string Id, int Lapses)[] jobs) => (await _nodes.NextAsync("pull")).Respond(new
    {
        awaits_receipts = true,
        jobs = jobs.Select(job => new
        {
            collection = "c",
            id = job.Id,
            meta = 1,
            webhook_id = job.Id,
            attempt = job.Lapses + 1,
            lapses = job.Lapses,
            suspect = job.Lapses >= 2,
            fence = 1,
            trigger_time = 0,
            timeout_ms = 3_600_000,
            lease = job.Id,
            lease_ms = 3_600_000,
        }),
    });

    private async Task ConfirmAsync(string id)
    {
        var receipt = await _nodes.NextAsync("extend");
        Assert.Equal([id], receipt.Body["leases"]!.AsArray().GetValues<string>());
        receipt.Respond(ResultsOf(1, "held"));
    }

    private async Task SettleAsync(string expected)
    {
        var report = await _nodes.NextAsync("settle");
        Assert.Equal([expected], report.Body["jobs"]!.AsArray().Select(TextOf));
        report.Respond(ResultsOf(1, "settled"));

        static string TextOf(JsonNode? job) => $"{job!["lease"]} {job["outcome"]}";
    }
}
