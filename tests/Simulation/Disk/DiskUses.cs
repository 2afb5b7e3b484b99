namespace TimeMachine.Simulation.Disk;

/// <summary>The purposes for which a node uses its disks.</summary>
[Flags]
public enum DiskUses
{
    /// <summary>No use.</summary>
    None = 0,

    /// <summary>Reads or writes the identity.</summary>
    Identity = 1,

    /// <summary>Reads the whole log at the start.</summary>
    Recovery = 2,

    /// <summary>Reads an entry of the log, for a peer or for recycling.</summary>
    LogRead = 4,

    /// <summary>Writes the log, or prepares a slot.</summary>
    LogWrite = 8,

    /// <summary>Lists or opens stores.</summary>
    Opening = 16,

    /// <summary>Reads rows.</summary>
    RowRead = 32,

    /// <summary>Writes a checkpoint.</summary>
    Checkpoint = 64,

    /// <summary>Sends or receives a snapshot.</summary>
    Snapshot = 128,

    /// <summary>Deletes rows or sets them aside.</summary>
    Removal = 256,
}
