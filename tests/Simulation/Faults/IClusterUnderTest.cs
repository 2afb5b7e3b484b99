namespace TimeMachine.Simulation.Faults;

/// <summary>The interface of the cluster to the nemesis that attacks it.</summary>
public interface IClusterUnderTest
{
    /// <summary>Returns a running node that leads at least one group; 0 if there is none.</summary>
    public int LeaderNode();

    /// <summary>Returns whether every group keeps a majority of whole replicas if this node loses its disks, or parts
    /// of them, now.</summary>
    /// <param name="node">The node.</param>
    /// <param name="isLeaving">Whether the node also leaves the cluster, which then wants fewer voters of some groups.
    /// </param>
    public bool CanLoseDisk(int node, bool isLeaving = false);

    /// <summary>Returns whether any group has only one voter.</summary>
    public bool HasSingleVoter();

    /// <summary>Returns the newest log epoch that a node's disk has recorded; 0 if none. A log with only older epochs
    /// is detected.</summary>
    public long LogEpochNoted(int node);

    /// <summary>Returns whether every group has good clocks in a majority of its voters if this node's clock goes wrong
    /// now.</summary>
    public bool CanLoseClock(int node);

    /// <summary>Begins one planned transfer of leadership.</summary>
    /// <returns>False when nothing could be transferred.</returns>
    public bool TryTransfer();

    /// <summary>Begins one planned transfer of leadership, and names the nodes.</summary>
    /// <returns>0 and 0 when nothing could be transferred.</returns>
    public (int From, int To) BeginTransfer();

    /// <summary>Begins the planned stop of a running node: it hands over what it leads.</summary>
    public void BeginPlannedStop(int node);

    /// <summary>Returns whether a node in a planned stop may be ended now.</summary>
    public bool IsReadyToStop(int node);

    /// <summary>Adds a node to the cluster, before its first start.</summary>
    public void Join(int node);

    /// <summary>Begins to remove a node: the cluster moves all replicas away from it.</summary>
    public void Leave(int node);

    /// <summary>Returns whether a node has no replicas left, so that it may be ended permanently.</summary>
    public bool HasLeft(int node);

    /// <summary>Called when all faults are over, and every node that did not leave is up, or starts within a second.
    /// </summary>
    public void OnFaultsOver();
}
