namespace TimeMachine.Grains.Cluster;

/// <summary>Why a node could not start. It determines whether a restart can help.</summary>
public enum NodeStartProblem
{
    /// <summary>Another error; the next start may succeed.</summary>
    Failed = 1,

    /// <summary>Another process uses the node's name or one of its directories.</summary>
    InUse = 2,

    /// <summary>The disk does not match the plan, or holds unreadable data that may have no other copy. Nothing was
    /// changed; an operator must decide what to do.</summary>
    NeedsDecision = 3,

    /// <summary>The disk is too full to start. Nothing is lost; the node can start once there is room.</summary>
    StorageFull = 4,
}
