namespace TimeMachine.Core.Triggering;

/// <summary>Why a due job has not been sent yet.</summary>
public enum LateReason : byte
{
    /// <summary>Nothing blocks the job. It only waits for its turn, or to be read from disk.</summary>
    None = 0,

    /// <summary>Its route is paused or closed. The jobs of a closed route do not count as late.</summary>
    Paused = 1,

    /// <summary>Its route is held: the recipient accepts nothing, or cannot be reached.</summary>
    Held = 2,

    /// <summary>Its route is sending as much as its limits and its recipient allow.</summary>
    RouteLimit = 3,

    /// <summary>Its database has used up its share of the node's claims.</summary>
    DatabaseShare = 4,

    /// <summary>Its route is not in the route table.</summary>
    RouteUnknown = 5,

    /// <summary>The system group has not confirmed the route table for a while.</summary>
    RoutesUnconfirmed = 6,

    /// <summary>The due clock is unknown, because no majority of the voters has a fresh clock.</summary>
    Clock = 7,

    /// <summary>The job's claim was refused by the log, or is not committed yet.</summary>
    Log = 8,

    /// <summary>Almost all claims of the node are in use.</summary>
    NodeFull = 9,

    /// <summary>No worker of its pull route has a free slot, or none is connected.</summary>
    NoWorker = 10,

    /// <summary>Its route is behind, and leaves room in the log for other routes.</summary>
    Herd = 11,

    /// <summary>The node's time-zone data lacks the zone of its route's hours.</summary>
    ZoneUnknown = 12,
}
