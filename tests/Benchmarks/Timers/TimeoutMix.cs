using TimeMachine.Chaos.Memory;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Each step sets one timer. Of ten steps, eight also cancel an old timer, one moves an old timer, and one
/// sets its timer so that it fires soon.</summary>
/// <remarks>Peers/timeouts.mjs must do the same.</remarks>
internal sealed class TimeoutMix(Trial trial, TimerOptions options, SeededJobs jobs, NumberSet awaited)
{
    private const int Cycle = 10;
    private const long SoonMs = 2_000;

    // A timer that is due within this time is not addressed, because it might fire first.
    private const long MarginMs = 60_000;
    private readonly JobsClient _client = trial.Cluster.Client.Jobs(jobs.Name, jobs.Database);
    private int _newCount;
    private int _addressedCount;

    public async ValueTask<int> StepAsync(RawConnection connection)
    {
        trial.Nodes.RequireRunning();
        var number = options.Jobs + Interlocked.Increment(ref _newCount) - 1;
        if (Fires(number))
        {
            awaited.Add(number);
            return await CreateAsync(connection, number, SeededJobs.NowMs + SoonMs);
        }

        var dueMs = jobs.DueMsOf(number);
        await CreateAsync(connection, number, dueMs < SeededJobs.NowMs + SoonMs ? dueMs + jobs.SpreadMs : dueMs);
        return number % Cycle == 1
            ? await MoveAsync(connection, NextOld(), MarginMs + dueMs - jobs.FirstDueMs)
            : await CancelAsync(connection, NextOld());
    }

    /// <summary>Returns each stored timer once, in a scattered order. The oldest new timers follow.</summary>
    public int NextOld()
    {
        while (true)
        {
            var index = Interlocked.Increment(ref _addressedCount) - 1;
            var number = index < options.Jobs ? SeededJobs.Scatter(index, options.Jobs) : index;
            if (!Fires(number) && jobs.DueMsOf(number) > SeededJobs.NowMs + MarginMs)
            {
                return number;
            }
        }
    }

    private bool Fires(int number) => number >= options.Jobs && number % Cycle == 0;

    private ValueTask<int> CreateAsync(RawConnection connection, int number, long dueMs) => options.UsesClient
        ? StatusAsync(() => _client.CreateAsync(SpecOf(number, dueMs)))
        : trial.Nodes.SendAsync(connection, $"POST {jobs.Path}", jobs.JsonOf(number, dueMs));

    private ValueTask<int> MoveAsync(RawConnection connection, int number, long delayMs) => options.UsesClient
        ? StatusAsync(() => _client.MoveAsync(jobs.IdOf(number), TimeSpan.FromMilliseconds(delayMs)))
        : trial.Nodes.SendAsync(connection, $"POST {jobs.PathOf(number)}/move", $$"""{"delay_ms":{{delayMs}}}""");

    private ValueTask<int> CancelAsync(RawConnection connection, int number) => options.UsesClient
        ? StatusAsync(() => _client.CancelAsync(jobs.IdOf(number)))
        : trial.Nodes.SendAsync(connection, $"DELETE {jobs.PathOf(number)}");

    private JobSpec SpecOf(int number, long dueMs) => new()
    {
        Id = jobs.IdOf(number),
        Route = jobs.Name,
        TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(dueMs),
        Meta = jobs.MetaOf(number),
    };

    private static async ValueTask<int> StatusAsync(Func<Task> call)
    {
        await call();
        return 200;
    }
}
