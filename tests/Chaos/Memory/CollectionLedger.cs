using System.Collections.Concurrent;
using System.Text.Json;

namespace TimeMachine.Chaos.Memory;

/// <summary>Records the acknowledged changes of a collection. Any thread may record.</summary>
/// <param name="jobs">The collection's jobs.</param>
/// <param name="fillCount">How many of them are stored before the load begins.</param>
internal sealed class CollectionLedger(SeededJobs jobs, int fillCount)
{
    private int _newCount;

    public SeededJobs Jobs => jobs;

    public int FillCount => fillCount;

    public NumberSet Created { get; } = new();

    /// <summary>The jobs for which a cancel or a move was sent. It may have taken effect without a response.</summary>
    public NumberSet Addressed { get; } = new();

    public NumberSet Cancelled { get; } = new();

    /// <summary>The jobs that have reached a worker or the recipient.</summary>
    public NumberSet Arrived { get; } = new();

    /// <summary>The last acknowledged trigger time of each moved job. Each move makes a job later.</summary>
    public ConcurrentDictionary<int, long> MovedToMs { get; } = new();

    public int NextNumber() => fillCount + Interlocked.Increment(ref _newCount) - 1;

    public int CountMissing() => Created.Numbers.Count(number => !Arrived.Contains(number));

    /// <summary>Returns whether a job that is not due shows all of its acknowledged changes.</summary>
    public bool Matches(int number, JsonElement job)
    {
        var state = job.GetProperty("state").GetString();
        if (state == "cancelled")
        {
            return Addressed.Contains(number) && !MovedToMs.ContainsKey(number);
        }

        var dueMs = job.GetProperty("trigger_time").GetInt64();
        var expectedMs = MovedToMs.GetValueOrDefault(number, jobs.DueMsOf(number));
        return state == "scheduled"
            && !Cancelled.Contains(number)
            && (dueMs == expectedMs || (dueMs > expectedMs && Addressed.Contains(number)))
            && job.GetProperty("meta").GetRawText() == jobs.MetaOf(number);
    }
}
