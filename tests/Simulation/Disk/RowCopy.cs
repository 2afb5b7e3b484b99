namespace TimeMachine.Simulation.Disk;

/// <summary>An immutable copy of the snapshots of a checkpoint disk.</summary>
public sealed record RowCopy
{
    internal RowCopy(IReadOnlyDictionary<long, StoredSnapshot> snapshots) => Snapshots = snapshots;

    /// <summary>No snapshots: the volume is not mounted.</summary>
    public static RowCopy Empty { get; } = new(new Dictionary<long, StoredSnapshot>());

    internal IReadOnlyDictionary<long, StoredSnapshot> Snapshots { get; }
}

/// <summary>A durable snapshot.</summary>
/// <param name="Snapshot">An immutable object.</param>
/// <param name="IsDamaged">Whether its checksums fail.</param>
internal readonly record struct StoredSnapshot(object Snapshot, bool IsDamaged);
