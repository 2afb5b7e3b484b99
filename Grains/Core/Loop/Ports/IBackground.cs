using TimeMachine.Core.Node;

namespace TimeMachine.Core.Loop;

/// <summary>Kinds of work that must not delay a node's turns. Work of one kind runs in the order in which it was
/// submitted; only checkpoints may overlap.</summary>
public enum BackgroundKind
{
    /// <summary>Writes arriving snapshots, deletes rows that are no longer needed, and extends the log.</summary>
    Snapshots = 1,

    /// <summary>Makes checkpoints durable.</summary>
    Checkpoints = 2,

    /// <summary>Records the log's progress in the node's identity. It must not wait for long snapshot writes.</summary>
    Notes = 3,

    /// <summary>Rewrites whole files, which may take minutes.</summary>
    Merges = 4,
}

/// <summary>Runs work in the background, outside the node's turns.</summary>
public interface IBackground
{
    /// <summary>Runs work later. An exception that the work does not handle ends the process.</summary>
    public void Run(BackgroundKind kind, Action work);

    /// <summary>Like <see cref="Run"/>, for a read of the disk. Many run at once, and end in any order.</summary>
    public void Fetch(FetchPriority priority, Action read);

    /// <summary>A read for one group. Those of a group must not take all threads, because they may hang.</summary>
    public void Fetch(GroupId group, FetchPriority priority, Action read) => Fetch(priority, read);

    /// <summary>Runs an action between two turns, on the thread of the node. Called by background work.</summary>
    public void Post(Action input);
}
