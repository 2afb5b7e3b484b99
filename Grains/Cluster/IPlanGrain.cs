using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Cluster;

/// <summary>Stores the plan under the grain key 0. Only activation and changes need the SQL database.</summary>
[Alias("timemachine.plan-grain")]
internal interface IPlanGrain : IGrainWithIntegerKey
{
    /// <summary>Reads the plan; null before the first node has registered.</summary>
    [Alias("read")]
    public Task<ClusterPlan?> ReadAsync();

    /// <summary>Registers a node that has started. The first one creates the plan; later ones get a number.</summary>
    [Alias("register")]
    public Task<ClusterPlan> RegisterAsync(
        string node, int vnodeCount, int replicaTarget, bool joins, int levelMax, string? zone);

    /// <summary>See <see cref="PlanChange.RaiseLevel"/>.</summary>
    [Alias("raise-level")]
    public Task RaiseLevelAsync(int level);

    /// <inheritdoc cref="PlanChange.NoteDisk"/>
    [Alias("note-disk")]
    public Task NoteDiskAsync(string node, uint disk, long batch);

    /// <summary>Confirms that the node that forms the cluster has stored its groups durably.</summary>
    [Alias("confirm-formed")]
    public Task<ClusterPlan> ConfirmFormedAsync(string node);

    /// <summary>See <see cref="PlanChange.Join"/>.</summary>
    [Alias("join")]
    public Task<ErrorReply?> JoinAsync(string node);

    /// <summary>See <see cref="PlanChange.Remove"/>.</summary>
    [Alias("remove")]
    public Task<ErrorReply?> RemoveAsync(string node);

    /// <summary>See <see cref="PlanChange.Forget"/>.</summary>
    [Alias("forget")]
    public Task<ErrorReply?> ForgetAsync(int id, int checkedRevision);

    /// <summary>See <see cref="PlanChange.Configure"/>.</summary>
    [Alias("configure")]
    public Task<ErrorReply?> ConfigureAsync(int vnodeCount, int replicaTarget);

    /// <summary>See <see cref="PlanGenerations.Raise"/>.</summary>
    [Alias("raise-generations")]
    public Task<ErrorReply?> RaiseGenerationsAsync(Dictionary<int, int> generations);

    /// <summary>Stores the current time as that of the last backup.</summary>
    [Alias("record-backup")]
    public Task<ErrorReply?> RecordBackupAsync();
}
