namespace TimeMachine.Core.Jobs;

/// <summary>The first byte of a row's key.</summary>
/// <remarks>Format: docs/formats/keyspace.md.</remarks>
public static class RowSpace
{
    /// <summary>Rows that exist once for each vnode.</summary>
    public const byte Meta = 0x00;

    /// <summary>One row for each id: a finished or parked job, or a pointer to another one.</summary>
    public const byte Jobs = 0x01;

    /// <summary>Unfinished jobs, by due time.</summary>
    public const byte Due = 0x02;

    /// <summary>Unfinished jobs of blocked routes, by route and due time.</summary>
    public const byte Backlog = 0x03;

    /// <summary>Schedules, by id.</summary>
    public const byte Schedules = 0x04;

    /// <summary>The ids of schedules, by the time at which the leader must look at them.</summary>
    public const byte Wakes = 0x05;

    /// <summary>The ids of jobs, by database, tag, state and time.</summary>
    public const byte Index = 0x06;

    /// <summary>Numbers of jobs.</summary>
    public const byte Counters = 0x07;

    /// <summary>Jobs that have changed during a bulk operation.</summary>
    public const byte Marks = 0x08;

    /// <summary>Lanes, by key.</summary>
    public const byte Lanes = 0x09;

    /// <summary>The ids of parked jobs that the rows of their lanes do not list, by lane and position.</summary>
    public const byte Parked = 0x0A;

    /// <summary>The keys of lanes that need the leader, and of all lanes by length.</summary>
    public const byte LaneIndex = 0x0B;

    /// <summary>The ids of overdue schedules.</summary>
    public const byte Overdue = 0x0C;

    /// <summary>The sums of finished jobs, by kind and time.</summary>
    public const byte Sums = 0x0D;

    /// <summary>The ids of jobs outside lanes, by the time from which their retries were computed.</summary>
    public const byte Waits = 0x0E;
}
