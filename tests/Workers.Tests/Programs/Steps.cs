using System.Text.Json;
using TimeMachine.Client;

namespace TimeMachine.ScenarioWorker;

/// <summary>Performs the steps in a job's meta. As a typed handler, it only prints its events.</summary>
internal sealed class Steps : JobHandler<string>
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    public static async Task<JobOutcome> RunAsync(PulledJob job, CancellationToken token)
    {
        Console.WriteLine($"@began {job.Id} {job.Progress ?? "null"}");
        token.Register(() => Console.WriteLine($"@told {job.Id}"));
        foreach (var step in JsonSerializer.Deserialize<string>(job.Meta)!.Split(' '))
        {
            var parts = step.Split(':');
            if (await PerformAsync(job, parts[0], parts[^1], token) is { } result)
            {
                return result;
            }
        }

        Console.WriteLine($"@finished {job.Id}");
        return JobOutcome.Done;
    }

    public override Task<JobOutcome> HandleAsync(
        string job, AttemptContext context, CancellationToken cancellationToken)
    {
        Console.WriteLine($"@began {context.JobId} null");
        return Task.FromResult(JobOutcome.Done);
    }

    /// <returns>Null if the next step follows.</returns>
    private static async Task<JobOutcome?> PerformAsync(
        PulledJob job, string step, string value, CancellationToken token)
    {
        switch (step)
        {
            case "pass":
                return null;
            case "once":
                return IsRepeat(job) ? JobOutcome.Done : null;
            case "only":
                return value == Environment.GetEnvironmentVariable("SCENARIO_NAME") ? null : JobOutcome.Done;
            case "sleep":
                await SleepAsync(TimeSpan.FromSeconds(double.Parse(value, provider: null)), token);
                return null;
            case "wait" or "hang":
                await WaitAsync(value, step == "wait" ? token : CancellationToken.None);
                return null;
            case "block":
                WaitAsync(value, CancellationToken.None).Wait(CancellationToken.None);
                return null;
            case "progress":
                job.ReportProgress(value);
                return null;
            case "loud":
                throw new IOException(new string('\u0001', 2_000));
            case "fail":
                throw new InvalidOperationException("the order has failed", new IOException("the card was declined"));
            case "odd":
                throw new OddException();
            case "never":
                return JobOutcome.Never.Because("the order is gone");
            case "later":
                return JobOutcome.RetryAfter(TimeSpan.FromSeconds(1));
            case "postpone":
                return JobOutcome.Postpone(TimeSpan.FromSeconds(1));
            case "decline":
                return JobOutcome.Decline;
            default:
                throw new ArgumentException($"The step {step} is unknown.", nameof(step));
        }
    }

    private static bool IsRepeat(PulledJob job)
    {
        var hasRun = File.Exists($"{job.Id}.ran");
        File.WriteAllText($"{job.Id}.ran", "");
        return hasRun;
    }

    private static async Task WaitAsync(string gate, CancellationToken token)
    {
        while (!File.Exists(gate))
        {
            await SleepAsync(LookEvery, token);
        }
    }

    private static async Task SleepAsync(TimeSpan length, CancellationToken token)
    {
        using var timer = new PeriodicTimer(length);
        await timer.WaitForNextTickAsync(token);
    }

    private sealed class OddException : Exception
    {
        public override string Message => throw new NotSupportedException("This error has no text.");
    }
}
