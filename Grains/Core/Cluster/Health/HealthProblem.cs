namespace TimeMachine.Core.Cluster;

/// <summary>The state of a cluster as a whole. A higher value is worse.</summary>
public enum HealthStatus : byte
{
    /// <summary>Every group has a leader and all its copies, and the nodes need no attention.</summary>
    Green = 0,

    /// <summary>Every group has a leader, but something needs attention.</summary>
    Yellow = 1,

    /// <summary>A group has no leader: its jobs or routes cannot be read or changed.</summary>
    Red = 2,
}

/// <summary>Something in a cluster that needs attention.</summary>
/// <param name="Code">A stable name in snake case. It is the label of a metric.</param>
/// <param name="Message">Whole sentences. Clients without a key can read it, so it has no secret or address.</param>
/// <param name="Status">The best status that the cluster can have with this problem.</param>
public sealed record HealthProblem(string Code, string Message, HealthStatus Status = HealthStatus.Yellow);
