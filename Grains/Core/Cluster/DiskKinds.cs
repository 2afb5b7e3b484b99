namespace TimeMachine.Core.Cluster;

/// <summary>A set of a node's disks. Both may be the same device.</summary>
[Flags]
public enum DiskKinds
{
    None = 0,

    /// <summary>The disk of the log directory.</summary>
    Log = 1,

    /// <summary>The disk of the job stores.</summary>
    Data = 2,
}
