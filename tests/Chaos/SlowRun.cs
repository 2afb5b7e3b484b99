using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// A recipient that needs 2 s for each request, and many more due jobs than it handles at once. It gets one request for
/// each job, in both modes.
/// </summary>
internal sealed class SlowRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "slow";

    private const int JobsUsual = 12_000;
    private const int ServiceMs = 2_000;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var count = options.Jobs ?? JobsUsual;
        var calls = new RunJobs(cluster, Name);
        var jobs = new DueJobs(_clock, calls, _report);
        await using var recipient = await AnswerRecipient.StartAsync(async job =>
        {
            jobs.Ledger.NoteArrival(job);
            await Task.Delay(ServiceMs);
            return RecipientAnswer.Accepted;
        });
        foreach (var (kind, mode) in Enumerable.Zip("lm", Enum.GetValues<DeliveryMode>()))
        {
            // The queue is longer than the default timeout, which must not include the wait in it.
            await calls.Routes.PutAsync($"{mode}", RunJobs.RouteTo(recipient.Url) with { Mode = mode, Timeout = null });
            await jobs.StoreAsync($"{mode}", kind, count / 2);
        }

        await jobs.WaitAsync();
        await jobs.JudgeAsync();
        _report.Say(string.Create(
            CultureInfo.InvariantCulture, $"{jobs.Ledger.Requests:N0} requests of {ServiceMs} ms each"));
        return await _report.WriteAsync(output);
    }
}
