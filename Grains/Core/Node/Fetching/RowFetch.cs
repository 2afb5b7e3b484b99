namespace TimeMachine.Core.Node;

/// <summary>The order in which waiting reads get the disk.</summary>
public enum FetchPriority
{
    /// <summary>Due jobs, and the committed entries that their claims follow.</summary>
    Due,

    /// <summary>A client's call about one job or schedule, and the entries of followers.</summary>
    Call,

    /// <summary>Lists, searches, backups, bulk operations and snapshots.</summary>
    Bulk,
}

/// <summary>Reads that bring a group's rows into the cache. The host runs <paramref name="Loads"/> on other threads,
/// and then calls <see cref="End"/> on the node's thread.</summary>
public sealed record RowFetch(GroupId Group, FetchPriority Priority, IReadOnlyList<Action> Loads)
{
    internal RowWait? Wait { get; init; }

    internal Action<MonoMs, NodeOutput>? Resume { get; init; }

    /// <summary>Resumes the work. After a failed load, it reads the disk itself, and handles the error.</summary>
    public void End(bool hasFailed, MonoMs now, NodeOutput output)
    {
        Wait?.OnFetched(hasFailed);
        Resume?.Invoke(now, output);
    }
}
