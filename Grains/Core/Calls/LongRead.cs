using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Calls;

/// <summary>Reads many rows of a vnode, a few in each turn of the node. Databases take turns.</summary>
public abstract record LongRead : GroupCall
{
    public sealed override bool IsRead => true;

    public sealed override bool IsRepeatSafe => true;

    /// <summary>A client waits for many vnodes, so a vnode without a leader fails its call after about a second.
    /// </summary>
    public sealed override CallLimits Limits => new(TryMs: 4_000, TriesMax: 12, TotalMs: 20_000);

    /// <summary>The database whose turns the read uses; empty for a backup of all databases.</summary>
    internal abstract string Owner { get; }

    /// <summary>The read is refused with Overloaded while its database has this many open reads on the node.</summary>
    internal virtual int OpenReadsMax => int.MaxValue;

    /// <summary>Each item but the last is null, and stands for a limited amount of work. Entries may be applied between
    /// two items.</summary>
    public abstract IEnumerable<JobAnswer?> Read(JobStateMachine vnode);

    /// <summary>Like <see cref="Read(JobStateMachine)"/>, with the node's time-zone data, and its test of
    /// whether a schedule's route was deleted.</summary>
    public virtual IEnumerable<JobAnswer?> Read(
        JobStateMachine vnode, ITimeZones zones, Predicate<ScheduleRow> isCutOff) => Read(vnode);

    /// <summary>Returns whether a result has cost so little that many such reads can share a turn.</summary>
    internal virtual bool WasTrivial(in JobAnswer answer) => false;
}
