namespace TimeMachine.Core.Cluster;

/// <summary>A node of a <see cref="PlanContent"/>.</summary>
/// <param name="Id">Its number, never reused for another node.</param>
/// <param name="Name">Its name.</param>
/// <param name="IsIn">Whether it should have replicas; if not, they move to other nodes.</param>
/// <param name="Zone">The zone that it has named; null for none.</param>
public sealed record PlanNode(int Id, string Name, bool IsIn, string? Zone = null)
{
    /// <summary>The tag of its disk; 0 until it is known.</summary>
    public uint Disk { get; init; }

    /// <summary>The number of a batch that was synced on this disk.</summary>
    public long Batch { get; init; }

    /// <summary>When it entered the plan, in ms since 1970; 0 if unknown.</summary>
    public long RegisteredAtMs { get; init; }
}
