using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>The jobs that named workers run, in the vnodes that one node leads.</summary>
public sealed class RunningJobs
{
    /// <summary>The number of vnodes that were counted.</summary>
    public int VNodeCount { get; private set; }

    /// <summary>The number of jobs by route and worker, for all databases.</summary>
    public Dictionary<(RouteKey Route, string Worker), int> Counts { get; } = [];

    /// <summary>Counts the open claims. They are in memory, and name their worker from its first extend on.</summary>
    internal static RunningJobs Count(ReplicaSet replicas, Leases leases)
    {
        var running = new RunningJobs();
        foreach (var replica in replicas.InOrder)
        {
            if (replica.Machine is JobStateMachine jobs && leases.Knows(replica.Group))
            {
                running.VNodeCount++;
                jobs.VNode.Jobs.SortedClaims().ForEach(running.Add);
            }
        }

        return running;
    }

    private void Add(OpenClaim claim)
    {
        if (claim.Note?.Worker is { } worker)
        {
            Counts[(claim.Route, worker)] = Counts.GetValueOrDefault((claim.Route, worker)) + 1;
        }
    }
}
