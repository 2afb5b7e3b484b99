using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>The first seconds after the node has registered, and after it has opened its disk. Other nodes often
/// start at the same time, so the plan and the node's readiness change quickly.</summary>
internal sealed class StartingPace(LocalNode local, Readiness readiness, NodeServiceOptions options, TimeProvider time)
{
    private static readonly TimeSpan StartingMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartingPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AwaitedPause = TimeSpan.FromMilliseconds(10);
    private long _startingSince;

    private bool IsStarting => time.GetElapsedTime(_startingSince) < StartingMax;

    /// <summary>Whether an application waits for its local node. That node's loops wait only for each other.</summary>
    private bool IsAwaited =>
        options.Use == NodeUse.Alone && (local.Level < local.LevelMax || !readiness.IsReady(out _));

    /// <summary>Begins the first seconds again.</summary>
    public void Restart() => _startingSince = time.GetTimestamp();

    /// <summary>Returns the pause of a background loop, which is shorter while the node is starting.</summary>
    public TimeSpan PauseOf(TimeSpan usual)
    {
        if (!IsStarting)
        {
            return usual;
        }

        var pause = IsAwaited ? AwaitedPause : StartingPause;
        return usual > pause ? pause : usual;
    }

    /// <summary>Returns whether a silo is about to enter the plan. If replicas moved now, they would soon have to
    /// move again.</summary>
    public bool ExpectsNode(ClusterPlan plan) => IsStarting && local.Membership.CurrentSnapshot.Members.Values.Any(
        member => member.Status is SiloStatus.Joining or SiloStatus.Active && plan.Find(member.Name) is null);
}
