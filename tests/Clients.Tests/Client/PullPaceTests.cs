namespace TimeMachine.Clients.Tests.Client;

public sealed class PullPaceTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(77);

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(1, 77, false)]
    [InlineData(0, 0, false)]
    [InlineData(64, 0, false)]
    public async Task A_worker_pauses_only_after_a_pull_that_got_a_few_jobs_at_once(int count, int waitMs, bool pauses)
    {
        using var nodes = new AnsweredNodes();
        using var client = new TimeMachineClient(
            new() { Urls = { "http://a" }, Handler = nodes, RetryClock = nodes.Time });
        using var stop = new CancellationTokenSource();
        var worker = client.Worker("r", new() { Slots = 100, PullInterval = Interval });
        var run = worker.RunAsync((_, _) => Task.FromResult(JobOutcome.Done), stop.Token);

        var pull = await nodes.NextAsync("pull");
        nodes.Time.Skip(TimeSpan.FromMilliseconds(waitMs));
        pull.Respond(ReceiptTests.JobsOf([.. Enumerable.Range(0, count).Select(id => $"{id}")], awaitsReceipts: false));
        await nodes.NextAsync("pull");

        Assert.Equal(pauses, nodes.Time.TimerLengths.Contains(Interval));
        for (var left = count; left > 0;)
        {
            var settle = await nodes.NextAsync("settle");
            var jobs = settle.Body["jobs"]!.AsArray();
            settle.Respond(new { results = jobs.Select(_ => new { status = "settled" }) });
            left -= jobs.Count;
        }

        await stop.CancelAsync();
        nodes.EndPulls();
        await run.WaitAsync(AnsweredNodes.Patience);
    }
}
