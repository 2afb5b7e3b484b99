using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// All nodes start without their logs, as if a volume was not mounted. All of them refuse to start. With the logs
/// restored, all jobs are delivered.
/// </summary>
internal sealed class LogsRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "logs";

    private const int JobsUsual = 1_000;
    private const int LeadMs = 10_000;
    private const int NeedsDecision = 3;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var calls = new RunJobs(cluster, Name);
        var jobs = new DueJobs(_clock, calls, _report);
        await using var recipient = await AnswerRecipient.StartAsync(job =>
        {
            jobs.Ledger.NoteArrival(job);
            return Task.FromResult(RecipientAnswer.Accepted);
        });
        await calls.PutRouteAsync(Name, recipient.Url);
        await jobs.StoreAsync(Name, 'l', options.Jobs ?? JobsUsual, LeadMs);

        await MoveAsync("raft", "raft-away");
        var startedMs = _clock.NowMs;
        var requestsBefore = jobs.Ledger.Requests;
        await _clock.WaitAsync(() => cluster.Nodes.All(static node => node.LastStatus == NeedsDecision));
        var statuses = string.Join(", ", cluster.Nodes.Select(static node => node.LastStatus));
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"without logs the nodes ended with status {statuses} after {_clock.NowMs - startedMs} ms"));
        _report.Require(
            cluster.Nodes.All(static node => node.LastStatus == NeedsDecision), "a node did not refuse to start");
        _report.Require(jobs.Ledger.Requests == requestsBefore, "jobs were sent without the logs");

        await MoveAsync("raft-away", "raft");
        await cluster.WaitReadyAsync();
        await jobs.WaitAsync();
        await jobs.JudgeAsync();
        return await _report.WriteAsync(output);
    }

    /// <summary>Stops all nodes, moves a directory of each, and starts them.</summary>
    private async Task MoveAsync(string from, string to)
    {
        await Task.WhenAll(cluster.Nodes.Select(static node => node.StopAsync()));
        foreach (var node in cluster.Nodes)
        {
            node.Move(from, to);
            node.StartAgain();
        }
    }
}
