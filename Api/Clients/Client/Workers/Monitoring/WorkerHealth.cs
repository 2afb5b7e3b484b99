using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace TimeMachine.Client;

/// <summary>The current problems of one worker. Thread-safe.</summary>
internal sealed class WorkerHealth(string route, TimeProvider time, Outages? outages)
{
    /// <summary>With so many abandoned handlers, a worker pulls no more jobs.</summary>
    public const int AbandonedMax = 100;

    /// <summary>A shorter series of failures, as during a restart of a node, only degrades the worker.</summary>
    private static readonly TimeSpan FailingMax = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<HeldJob, string> _abandoned = new();

    /// <summary>The pulls that a node has refused for good.</summary>
    public RepeatedFailure Refusals { get; } = new(time, outages);

    /// <summary>The pulls that have failed otherwise.</summary>
    public RepeatedFailure Pulls { get; } = new(time, outages);

    public RepeatedFailure Reports { get; } = new(time, outages);

    /// <summary>The failures to take the lock of an exclusive group.</summary>
    public RepeatedFailure Locks { get; } = new(time, outages);

    /// <summary>Names the jobs that have long kept the worker from its due jobs; null if there are none.</summary>
    public string? Blockage { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool IsFullOfAbandoned => _abandoned.Count >= AbandonedMax;

    public static HealthCheckResult ResultOf(IEnumerable<WorkerProblem> found, HealthCheckContext? context)
    {
        var problems = found.ToList();
        if (problems.Count == 0)
        {
            return HealthCheckResult.Healthy();
        }

        var status = problems.Exists(static problem => problem.IsSevere)
            ? context?.Registration?.FailureStatus ?? HealthStatus.Unhealthy
            : HealthStatus.Degraded;
        return new(status, string.Join('\n', problems.Select(static one => $"Route {one.Route}: {one.Text}")));
    }

    public void AddAbandoned(HeldJob job) => _abandoned[job] = job.Name;

    public void RemoveAbandoned(HeldJob job) => _abandoned.TryRemove(job, out _);

    public List<string> NamesOfAbandoned() => [.. _abandoned.Values];

    public IEnumerable<WorkerProblem> FindProblems()
    {
        if (_abandoned.Values is { Count: > 0 } names)
        {
            var text = $"{names.Count} abandoned handlers still run, such as that of the job {names.First()}.";
            yield return new(route, text, IsSevere: true);
        }

        if (Blockage is { } blockage)
        {
            yield return new(route, blockage, IsSevere: false);
        }

        foreach (var failure in (RepeatedFailure[])[Refusals, Pulls, Reports, Locks])
        {
            if (failure.Current is var (text, duration))
            {
                yield return new(route, text, IsSevere: failure == Refusals || duration >= FailingMax);
            }
        }
    }
}

internal sealed record WorkerProblem(string Route, string Text, bool IsSevere);
