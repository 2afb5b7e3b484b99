namespace TimeMachine.Core.Log;

/// <summary>The type of a record. Numbers are append-only.</summary>
internal enum LogRecordKind : byte
{
    /// <summary>An entry of a group's Raft log.</summary>
    Entry = 1,

    /// <summary>Term, vote and commit index of a replica.</summary>
    HardState = 2,

    /// <summary>Where a replica's log begins, and the configuration in force there.</summary>
    GroupStart = 3,

    /// <summary>The replica has ended, and its id must never be used again.</summary>
    GroupEnd = 4,

    /// <summary>The replica is damaged. This record preserves that fact after the corrupt bytes are recycled.</summary>
    Damaged = 5,
}

/// <summary>Why a record was written.</summary>
internal enum LogRecordOrigin : byte
{
    /// <summary>A first write. A GroupStart creates the replica; an entry replaces all from its index on.</summary>
    New = 0,

    /// <summary>A live fact that was copied by recycling. It does not replace entries that follow it.</summary>
    Rewrite = 1,

    /// <summary>GroupStart only: a snapshot was installed, and the log restarts after it.</summary>
    Restart = 2,
}
