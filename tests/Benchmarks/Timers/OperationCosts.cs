using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos.Memory;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Measures the CPU of each kind of operation at full speed, as the sum over all nodes. Each operation
/// addresses another job, whose row the fill has pushed to the disk.</summary>
internal sealed class OperationCosts(Trial trial, TimerOptions options, SeededJobs jobs, TimeoutMix mix)
{
    // Followers apply an entry after its response.
    private static readonly TimeSpan ApplyPause = TimeSpan.FromMilliseconds(200);
    private readonly SeededJobs _created = jobs with { Seed = jobs.Seed + 1 };
    private int _createdCount;

    private static long DelayMs => JobText.LaterMs() - JobText.NowMs;

    /// <summary>Stores due jobs on a paused route for each round. Call it before the fill.</summary>
    public async Task StoreBacklogsAsync()
    {
        using var unused = new Recipient("127.0.0.1", jobCount: 0);
        var paused = new RouteSpec { WebhookUrl = unused.Url.AbsoluteUri, IsPaused = true };
        for (var round = 0; round <= options.Rounds; round++)
        {
            var backlog = BacklogOf(round);
            await trial.Cluster.Client.Routes(backlog.Database).PutAsync(backlog.Name, paused);
            await new JobFill(trial.Nodes, backlog).StoreAsync(1, options.Operations + 1);
        }
    }

    public async Task MeasureAsync()
    {
        await trial.RestAsync();
        await MeasureRoundAsync(0, new WorkloadResult("warm-up"));
        var reads = await StoreReads.ReadAsync(trial);
        for (var round = 1; round <= options.Rounds; round++)
        {
            await MeasureRoundAsync(round, trial.Result);
        }

        var readCount = (await StoreReads.ReadAsync(trial)).Count - reads.Count;
        trial.Result.Add("disk reads for one operation of each kind", readCount / options.Rounds / options.Operations);
    }

    private async Task MeasureRoundAsync(int round, WorkloadResult result)
    {
        await MeasureAsync(result, "create", () => RepeatAsync(CreateAsync));
        var cancelUs = await MeasureAsync(result, "cancel", () => RepeatAsync(CancelAsync));
        var moveUs = await MeasureAsync(result, "move", () => RepeatAsync(MoveAsync));
        await MeasureAsync(result, "debounce", () => RepeatAsync(DebounceAsync));
        await MeasureAsync(result, "webhook", () => SendBacklogAsync(round));
        result.Add("CPU of a move against a cancel", moveUs / cancelUs);
    }

    /// <summary>Returns the CPU of one operation, in us.</summary>
    private async Task<double> MeasureAsync(WorkloadResult result, string operation, Func<Task> run)
    {
        var usPerOperation = (double)TimeSpan.MicrosecondsPerSecond / options.Operations;
        var usage = trial.StartUsage();
        await run();
        result.Add($"{operation}: a second", options.Operations / usage.Seconds);
        await Task.Delay(ApplyPause);
        var cpuUs = usage.CpuSeconds * usPerOperation;
        var nodeThreadUs = usage.NodeThreadSeconds * usPerOperation;
        if (nodeThreadUs == 0)
        {
            throw new RunFailedException("no thread has the name of a node's thread");
        }

        result.Add($"{operation}: CPU, us", cpuUs);
        result.Add($"{operation}: of it on the nodes' threads, us", nodeThreadUs);
        return cpuUs;
    }

    private Task<double> RepeatAsync(Func<RawConnection, ValueTask<int>> step) =>
        new Callers(trial.Nodes, options.Connections).RepeatAsync(TimeSpan.MaxValue, step, options.Operations);

    private ValueTask<int> CreateAsync(RawConnection connection) => trial.Nodes.SendAsync(
        connection, $"POST {jobs.Path}", _created.JsonOf(Interlocked.Increment(ref _createdCount), JobText.LaterMs()));

    private ValueTask<int> CancelAsync(RawConnection connection) =>
        trial.Nodes.SendAsync(connection, $"DELETE {jobs.PathOf(NextStored())}");

    private ValueTask<int> MoveAsync(RawConnection connection) =>
        trial.Nodes.SendAsync(connection, $"POST {jobs.PathOf(NextStored())}/move", $$"""{"delay_ms":{{DelayMs}}}""");

    private ValueTask<int> DebounceAsync(RawConnection connection)
    {
        var number = NextStored();
        var job = $$"""{"route":"{{jobs.Name}}","delay_ms":{{DelayMs}},"meta":{{_created.MetaOf(number)}}}""";
        return trial.Nodes.SendAsync(connection, $"PUT {jobs.PathOf(number)}?debounce=true", job);
    }

    private async Task SendBacklogAsync(int round)
    {
        using var recipient = new Recipient("127.0.0.1", options.Operations);
        var resumed = new RouteSpec { WebhookUrl = recipient.Url.AbsoluteUri, IsPaused = false };
        await trial.Cluster.Client.Routes(jobs.Database).PutAsync(BacklogOf(round).Name, resumed);
        await recipient.WaitAsync();
        trial.Result.ExpectNone(recipient.MissingCount, "jobs of a backlog did not arrive");
    }

    private int NextStored() => mix.NextOld() is var number && number < options.Jobs
        ? number
        : throw new RunFailedException("all stored jobs were addressed: raise --jobs");

    private SeededJobs BacklogOf(int round) =>
        jobs with { Name = $"backlog-{round}", FirstDueMs = SeededJobs.NowMs, SpreadMs = 1 };
}
