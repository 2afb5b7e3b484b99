using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Cluster;

/// <summary>Turns each call into one change of the plan. A subclass stores the plan.</summary>
internal abstract class PlanCalls(TimeProvider time) : Grain, IPlanGrain
{
    public abstract Task<ClusterPlan?> ReadAsync();

    public async Task<ClusterPlan> RegisterAsync(
        string node, int vnodeCount, int replicaTarget, bool joins, int levelMax, string? zone)
    {
        var registered = await UpdateAsync(plan => plan is null
            ? PlanChange.Begin(node, vnodeCount, replicaTarget, zone)
            : Dated(plan, PlanChange.Register(plan, node, joins, new FeatureLevel((ushort)levelMax), zone)));
        return registered!;
    }

    public Task NoteDiskAsync(string node, uint disk, long batch) =>
        UpdateAsync(plan => plan is null ? null : PlanChange.NoteDisk(plan, node, disk, batch));

    public Task RaiseLevelAsync(int level) =>
        UpdateAsync(plan => plan is null ? null : PlanChange.RaiseLevel(plan, new FeatureLevel((ushort)level)));

    public async Task<ClusterPlan> ConfirmFormedAsync(string node)
    {
        var confirmed = await UpdateAsync(plan => plan switch
        {
            null => throw new InvalidOperationException("There is no plan."),
            _ when plan.FormedBy != node =>
                throw new InvalidOperationException($"'{plan.FormedBy}' forms the cluster, not '{node}'."),
            _ => PlanChange.ConfirmFormed(plan),
        });
        return confirmed!;
    }

    public Task<ErrorReply?> JoinAsync(string node) =>
        ChangeAsync((ClusterPlan plan, out ErrorReply? error) => PlanChange.Join(plan, node, out error));

    public Task<ErrorReply?> RemoveAsync(string node) =>
        ChangeAsync((ClusterPlan plan, out ErrorReply? error) => PlanChange.Remove(plan, node, out error));

    public Task<ErrorReply?> ForgetAsync(int id, int checkedRevision) => ChangeAsync(
        (ClusterPlan plan, out ErrorReply? error) => PlanChange.Forget(plan, id, checkedRevision, out error));

    public Task<ErrorReply?> ConfigureAsync(int vnodeCount, int replicaTarget) => ChangeAsync(
        (ClusterPlan plan, out ErrorReply? error) =>
            PlanChange.Configure(plan, vnodeCount, replicaTarget, out error));

    public Task<ErrorReply?> RaiseGenerationsAsync(Dictionary<int, int> generations) => ChangeAsync(
        (ClusterPlan plan, out ErrorReply? error) => PlanGenerations.Raise(plan, generations, out error));

    public Task<ErrorReply?> RecordBackupAsync() => ChangeAsync((ClusterPlan plan, out ErrorReply? error) =>
    {
        error = null;
        return plan.Apply(content => content.RecordBackup(time.GetUtcNow().ToUnixTimeMilliseconds()));
    });

    /// <summary>Stores the result of a change, and returns it. No other change may run in between.</summary>
    /// <param name="change">Gets null if there is no plan yet, and may then return null.</param>
    protected abstract Task<ClusterPlan?> UpdateAsync(Func<ClusterPlan?, ClusterPlan?> change);

    private delegate ClusterPlan Change(ClusterPlan plan, out ErrorReply? error);

    private async Task<ErrorReply?> ChangeAsync(Change change)
    {
        ErrorReply? error = null;
        try
        {
            var changed = await UpdateAsync(plan => plan is null ? null : change(plan, out error));
            return changed is null ? new ErrorReply(ErrorCodes.Unavailable, "The cluster is not formed yet.") : error;
        }
        catch (StorageFullException)
        {
            // A local node keeps its plan in a file.
            return Replies.ErrorOf(ErrorCode.StorageFull);
        }
    }

    /// <summary>Gives a node that was added its time of registration.</summary>
    private ClusterPlan Dated(ClusterPlan before, ClusterPlan next)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        return next.Nodes.Count == before.Nodes.Count ? next : next with
        {
            Nodes = next.Nodes.ConvertAll(
                node => before.Find(node.Name) is null ? node with { RegisteredAtMs = nowMs } : node),
        };
    }
}
