using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The rows of a simulated node's replicas.</summary>
internal interface ISimRowDisk : IRowDisk
{
    /// <summary>Whether the rows of an opened store are compared with its state machine's content hash.</summary>
    public bool IsCheckedWhenOpened { get; }

    /// <summary>Returns the applied index of the rows that a crash would leave; null if that is not known.</summary>
    public LogIndex? DurableIndexOf(GroupId group, ReplicaId replica);

    /// <summary>Flips a bit in a file of a replica that only merges and scrubs read. Rows in memory have no files.
    /// </summary>
    /// <returns>Tells whether the file still exists; null if there is no such file.</returns>
    public Func<bool>? FlipCold(GroupId group, ReplicaId replica) => static () => true;

    /// <summary>Runs a part of some background work, as if the process ended in the middle of it.</summary>
    public void CutShort(Action work);

    /// <summary>Simulates the end of the process.</summary>
    public void Crash(CrashKind kind);

    /// <summary>Replaces the disk by an empty one.</summary>
    public void Wipe();
}
