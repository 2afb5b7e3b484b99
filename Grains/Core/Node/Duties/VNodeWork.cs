using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>The state that a <see cref="VNodeDuty{TWork}"/> keeps for one vnode, for at most one term.</summary>
internal abstract class VNodeWork(GroupReplica replica, RowWait rows)
{
    public GroupReplica Replica { get; } = replica;

    public GroupId Group => Replica.Group;

    public JobStateMachine Jobs => (JobStateMachine)Replica.Machine;

    public RowWait Rows { get; } = rows;

    /// <summary>The time of the next step; Never if none is queued. Queued steps with other times are stale.</summary>
    public MonoMs StepAt { get; set; } = MonoMs.Never;

    /// <summary>Whether the work or the leadership has ended. Results and rows may still arrive.</summary>
    public bool IsOver { get; set; }
}
