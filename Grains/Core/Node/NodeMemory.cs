namespace TimeMachine.Core.Node;

/// <summary>The memory that the parts of a node's core use at one moment.</summary>
public readonly record struct NodeMemory
{
    /// <summary>The memory of a job that is due soon, if its names and id have a usual length.</summary>
    public const int BytesPerTimer = 400;

    /// <summary>Rows that are not on disk yet.</summary>
    public long MemtableBytes { get; init; }

    /// <summary>The payloads of log entries.</summary>
    public long EntryBytes { get; init; }

    /// <summary>The recent changes of jobs.</summary>
    public long EventBytes { get; init; }

    /// <summary>The jobs that are due soon.</summary>
    public long TimerBytes { get; init; }

    /// <summary>The metas of open claims.</summary>
    public long ClaimBytes { get; init; }

    /// <summary>The jobs on their way to this node's workers.</summary>
    public long PullBytes { get; init; }

    /// <summary>Databases, routes, keys and lanes.</summary>
    public long TenantBytes { get; init; }

    /// <inheritdoc cref="TenantMemory.BytesMax"/>
    public long TenantBytesMax { get; init; }

    /// <inheritdoc cref="TenantMemory.SpareBytes"/>
    public long SpareBytes { get; init; }
}
