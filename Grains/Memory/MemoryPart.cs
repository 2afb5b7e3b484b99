namespace TimeMachine.Grains.Memory;

/// <summary>The parts of a node whose memory grows. In lower case, the names are labels of metrics.</summary>
public enum MemoryPart
{
    /// <summary>Blocks of the job stores.</summary>
    Cache,

    /// <summary>Rows that are not on disk yet.</summary>
    Memtables,

    /// <summary>The filters and indexes of the job stores.</summary>
    Indexes,

    /// <summary>Log entries.</summary>
    Entries,

    /// <summary>REST connections, and the bodies of their requests.</summary>
    Bodies,

    /// <summary>Changes that wait for their leader.</summary>
    Requests,

    /// <summary>The results of reads, lists, searches and backups.</summary>
    Responses,

    /// <summary>Jobs that are due soon.</summary>
    Timers,

    /// <summary>The metas of open webhooks, and of jobs that are being claimed for workers.</summary>
    Claims,

    /// <summary>Jobs on their way to this node's workers.</summary>
    Pulls,

    /// <summary>The recent changes of jobs.</summary>
    Events,

    /// <summary>The rows of arriving snapshots.</summary>
    Snapshots,

    /// <summary>Databases, routes, keys and lanes. It borrows from <see cref="Indexes"/> and <see cref="Memtables"/>.
    /// </summary>
    Tenants,

    /// <summary>The history of attempts. It borrows what <see cref="Tenants"/> and <see cref="Indexes"/> do not use.
    /// </summary>
    History,
}
