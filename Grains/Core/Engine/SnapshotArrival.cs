namespace TimeMachine.Core.Engine;

/// <summary>A snapshot that is arriving from the leader.</summary>
internal sealed class SnapshotArrival(ulong snapshotId, ReplicaId from, Term term)
{
    public ulong SnapshotId { get; } = snapshotId;

    public ReplicaId From { get; } = from;

    /// <summary>The leader's term when the transfer began.</summary>
    public Term Term { get; } = term;

    /// <summary>The bytes staged so far.</summary>
    public long NextOffset { get; set; }

    /// <summary>Whether a part is being staged. A duplicate of it gets a response but is not staged again.</summary>
    public bool IsStaging { get; set; }

    /// <summary>Whether that part is the last. Installing the snapshot may take longer than the leader waits.</summary>
    public bool IsFinishing { get; set; }
}
