namespace TimeMachine.Grains.Cluster;

/// <summary>Reports whether a node can do its work.</summary>
public interface INodeReadiness
{
    /// <summary>Returns whether the node can send the jobs of all vnodes that it leads.</summary>
    /// <param name="reason">The reason if it cannot; otherwise empty.</param>
    public bool IsReady(out string reason);
}
