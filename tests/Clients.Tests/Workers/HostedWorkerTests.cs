using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>A worker inside a host. The test responds to each of its requests, and moves its clock.</summary>
public sealed class HostedWorkerTests : IAsyncDisposable
{
    private readonly AnsweredNodes _nodes = new();
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource<PulledJob> _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IHost _host = null!;

    public async ValueTask DisposeAsync()
    {
        _host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        _nodes.EndPulls();
        await _host.StopAsync().WaitAsync(AnsweredNodes.Patience);
        _host.Dispose();
        _nodes.Dispose();
    }

    [Fact]
    public async Task A_refused_worker_is_unhealthy_until_a_pull_succeeds()
    {
        await StartAsync();
        _nodes.Time.Shorten(TimeSpan.FromSeconds(2));

        (await _nodes.NextAsync("pull")).Fail(401, """{"error":"The key is unknown.","code":"E024"}""");
        await WaitForLogAsync("refuses the worker");
        var refused = await CheckAsync();
        (await _nodes.NextAsync("pull")).Respond(new { jobs = Array.Empty<int>() });
        await WaitForLogAsync("pulled again");

        Assert.Equal(HealthStatus.Unhealthy, refused.Status);
        Assert.Contains("E024", refused.Description, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);
    }

    [Fact]
    public async Task Failing_pulls_degrade_a_worker_and_make_it_unhealthy_after_ten_seconds()
    {
        await StartAsync();

        (await _nodes.NextAsync("pull")).Fail(500, "<html>");
        await WaitForLogAsync("No jobs can be pulled");
        var early = await CheckAsync();
        _nodes.Time.Skip(TimeSpan.FromSeconds(10));

        Assert.Equal((HealthStatus.Degraded, HealthStatus.Unhealthy), (early.Status, (await CheckAsync()).Status));
    }

    [Theory]
    [InlineData(404, "<html>")]
    [InlineData(403, """{"error":"Blocked.","code":"firewall"}""")]
    [InlineData(200, "<html>")]
    [InlineData(200, """{"jobs":[null]}""")]
    public async Task A_worker_leaves_an_address_that_does_not_respond_like_a_node(int status, string body)
    {
        await StartAsync(urls: "http://a,http://b");

        var first = await _nodes.NextAsync("pull");
        first.Fail(status, body);

        Assert.NotEqual(first.Host, (await _nodes.NextAsync("pull")).Host);
    }

    [Fact]
    public async Task An_abandoned_handler_makes_the_worker_unhealthy_until_it_ends()
    {
        var end = new TaskCompletionSource<JobOutcome>();
        await StartAsync((_, _) => end.Task);
        await GiveJobAsync(timeoutMs: 1);

        _nodes.Time.Shorten(TimeSpan.FromSeconds(5));
        _nodes.Time.Skip(TimeSpan.FromMilliseconds(1));
        await WaitForLogAsync("c/a is still running");
        await SettleAsync();
        var abandoned = await CheckAsync();
        end.SetResult(JobOutcome.Never);
        await WaitForLogAsync("c/a has ended");

        Assert.Equal(JobStopReason.TimedOut, (await _begun.Task).StopReason);
        Assert.Equal(HealthStatus.Unhealthy, abandoned.Status);
        Assert.Contains("c/a", abandoned.Description, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);
    }

    [Theory]
    [InlineData("throw", "postpone", 1_000)]
    [InlineData("never", "postpone", 1_000)]
    [InlineData("retry", "postpone", 60_000)]
    [InlineData("postpone", "postpone", 60_000)]
    [InlineData("done", "done", null)]
    public async Task The_hosts_timeout_postpones_a_job_unless_it_is_done(
        string end, string outcome, int? delayMs)
    {
        await StartAsync(async (_, token) =>
        {
            await Task.WhenAny(new TaskCompletionSource().Task.WaitAsync(token));
            return end switch
            {
                "never" => JobOutcome.Never,
                "retry" => JobOutcome.RetryAfter(TimeSpan.FromMinutes(1)),
                "postpone" => JobOutcome.Postpone(TimeSpan.FromMinutes(1)),
                "done" => JobOutcome.Done,
                _ => throw new IOException("The connection is closed."),
            };
        });
        await GiveJobAsync();

        _ = _host.StopAsync(new CancellationToken(canceled: true));
        var report = await SettleAsync();

        Assert.Equal(JobStopReason.WorkerStopping, (await _begun.Task).StopReason);
        Assert.Equal((outcome, delayMs), ((string?)report["outcome"], (int?)report["delay_ms"]));
    }

    [Theory]
    [InlineData("cancelled", JobStopReason.Cancelled, "a client has cancelled it")]
    [InlineData("lost", JobStopReason.LeaseLost, "its lease is lost")]
    [InlineData("timed_out", JobStopReason.TimedOut, "the route's timeout is over")]
    public async Task A_handler_and_its_report_know_why_it_must_stop(string status, JobStopReason reason, string why)
    {
        await StartAsync((_, token) => new TaskCompletionSource<JobOutcome>().Task.WaitAsync(token));
        await GiveJobAsync();

        _nodes.Time.Skip(TimeSpan.FromSeconds(1));
        (await _nodes.NextAsync("extend")).Respond(new { results = new[] { new { status, lease_ms = 30_000 } } });

        Assert.Equal($"The job had to stop, because {why}.", (string?)(await SettleAsync())["error"]);
        Assert.Equal(reason, (await _begun.Task).StopReason);
    }

    [Fact]
    public async Task A_report_is_repeated_after_unavailable_and_a_lost_one_is_logged()
    {
        await StartAsync((_, _) => Task.FromResult(JobOutcome.Done));
        await GiveJobAsync();

        await SettleAsync("unavailable");
        await SettleAsync("lost");

        Assert.Contains("its lease was lost", await WaitForLogAsync("c/a is done"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_report_that_a_proxy_keeps_rejecting_loses_its_texts()
    {
        await StartAsync((_, _) => throw new IOException("DROP TABLE"));
        await GiveJobAsync();

        for (var count = 0; count < 3; count++)
        {
            var settle = await _nodes.NextAsync("settle");
            Assert.Equal("DROP TABLE", (string?)settle.Body["jobs"]![0]!["error"]);
            settle.Fail(count == 0 ? 200 : 403, "<html>");
        }

        Assert.NotEqual(HealthStatus.Healthy, (await CheckAsync()).Status);
        Assert.Equal(
            """{"lease":"a","outcome":"retry","error":"A proxy has refused the error text."}""",
            (await SettleAsync()).ToJsonString());
        await WaitForLogAsync("settled again");
    }

    [Fact]
    public async Task A_progress_waits_until_a_plain_extend_has_had_a_result()
    {
        var end = new TaskCompletionSource<JobOutcome>();
        await StartAsync((_, _) => end.Task);
        await GiveJobAsync();
        var haveProgress = new List<bool>();

        (await _begun.Task).ReportProgress("1");
        foreach (var status in (string[])["unavailable", "unavailable", "held", "held"])
        {
            var extend = await _nodes.NextAsync("extend");
            haveProgress.Add(extend.Body["progress"] is not null);
            _nodes.Time.Skip(TimeSpan.FromSeconds(1));
            extend.Respond(new { results = new[] { new { status, lease_ms = 30_000 } } });
        }

        end.SetResult(JobOutcome.Done);
        await SettleAsync();
        Assert.Equal([true, false, false, true], haveProgress);
    }

    [Fact]
    public async Task A_job_type_without_a_handler_is_logged_at_the_start()
    {
        await StartAsync();

        Assert.True(_log.Reader.TryRead(out var text));
        Assert.Contains("No handler of PaymentTimeout is registered", text, StringComparison.Ordinal);
        Assert.False(_log.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_log_that_throws_costs_no_report()
    {
        await StartAsync((_, _) => throw new IOException("No paper."));
        _log.Writer.Complete();

        await GiveJobAsync();

        Assert.Equal("No paper.", (string?)(await SettleAsync())["error"]);
    }

    private async Task StartAsync(JobHandler? handler = null, string urls = "http://a")
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var jobs = builder.Services.AddTimeMachine(settings =>
        {
            Array.ForEach(urls.Split(','), settings.Urls.Add);
            settings.Handler = _nodes;
            settings.RetryClock = _nodes.Time;
        });
        var options = new WorkerOptions { Slots = 1, OnError = (text, _) => Assert.True(_log.Writer.TryWrite(text)) };
        _ = handler is null
            ? jobs.AddJob<PaymentTimeout>("c", "r").AddJob<string>("elsewhere", "other").AddWorker("r", options)
            : jobs.AddWorker("r", options, _ => HandleAsync);
        builder.Services.AddHealthChecks().AddCheck<WorkerHealthCheck>("workers");
        _host = builder.Build();
        await _host.StartAsync();

        Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
        {
            _begun.SetResult(job);
            return handler(job, token);
        }
    }

    private async Task GiveJobAsync(int timeoutMs = 3_600_000)
    {
        (await _nodes.NextAsync("pull")).Respond(JsonNode.Parse($$"""
            {"jobs":[{"lease":"a","collection":"c","id":"a","meta":1,"webhook_id":"w","attempt":1,
            "fence":1,"trigger_time":1,"lease_ms":3600000,"timeout_ms":{{timeoutMs}}}]}
            """)!);
        await _begun.Task.WaitAsync(AnsweredNodes.Patience);
    }

    private async Task<JsonNode> SettleAsync(string status = "settled")
    {
        var settle = await _nodes.NextAsync("settle");
        settle.Respond(new { results = new[] { new { status } } });
        return settle.Body["jobs"]![0]!;
    }

    private async Task<string> WaitForLogAsync(string part) =>
        await _log.Reader.ReadAllAsync().FirstAsync(text => text.Contains(part, StringComparison.Ordinal))
            .AsTask().WaitAsync(AnsweredNodes.Patience);

    private async Task<HealthReportEntry> CheckAsync() =>
        (await _host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["workers"];
}
