namespace TimeMachine.Core.Node;

/// <summary>What is known about the time between a backup and its restore.</summary>
public enum RestoreCase
{
    /// <summary>This cluster may have run, cancelled or deleted anything that it lacks.</summary>
    InUse,

    /// <summary>This cluster was empty when the restore began. The old one has gone on after the backup.</summary>
    NewCluster,

    /// <summary>The old nodes have neither run nor changed anything since the backup began.</summary>
    StayedStopped,
}
