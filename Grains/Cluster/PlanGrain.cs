using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Cluster;

/// <summary>Keeps the plan in grain storage, which accepts only one writer if two activations overlap.</summary>
internal sealed class PlanGrain(
    [PersistentState("plan", PlanGrain.Storage)] IPersistentState<PlanState> state,
    SqlState sql,
    IClusterMembershipService membership,
    TimeProvider time) : Grain, IPlanGrain
{
    public const string Storage = "control";

    public Task<ClusterPlan?> ReadAsync() => Task.FromResult(state.State.Plan);

    public async Task<ClusterPlan> RegisterAsync(
        string node, int vnodeCount, int replicaTarget, bool joins, int levelMax, string? zone)
    {
        await WriteAsync(state.State.Plan is { } plan
            ? Dated(plan, PlanChange.Register(plan, node, joins, new FeatureLevel((ushort)levelMax), zone))
            : PlanChange.Begin(node, vnodeCount, replicaTarget, zone));
        return state.State.Plan!;
    }

    public Task NoteDiskAsync(string node, uint disk, long batch) => state.State.Plan is { } plan
        ? WriteAsync(PlanChange.NoteDisk(plan, node, disk, batch))
        : Task.CompletedTask;

    public async Task RaiseLevelAsync(int level)
    {
        if (state.State.Plan is { } plan)
        {
            await WriteAsync(PlanChange.RaiseLevel(plan, new FeatureLevel((ushort)level)));
        }
    }

    public async Task<ClusterPlan> ConfirmFormedAsync(string node)
    {
        var plan = state.State.Plan ?? throw new InvalidOperationException("There is no plan.");
        if (plan.FormedBy != node)
        {
            throw new InvalidOperationException($"'{plan.FormedBy}' forms the cluster, not '{node}'.");
        }

        await WriteAsync(PlanChange.ConfirmFormed(plan));
        return state.State.Plan!;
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

    private delegate ClusterPlan Change(ClusterPlan plan, out ErrorReply? error);

    private async Task<ErrorReply?> ChangeAsync(Change change)
    {
        if (state.State.Plan is not { } plan)
        {
            return new ErrorReply(ErrorCodes.Unavailable, "The cluster is not formed yet.");
        }

        var next = change(plan, out var error);
        await WriteAsync(next);
        return error;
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

    private async Task WriteAsync(ClusterPlan next)
    {
        var before = state.State.Plan;
        if (!sql.Accepts(before, sql.Plan))
        {
            // A change of an older plan could give an id to a second node.
            DeactivateOnIdle();
            throw new IOException(SqlState.StalePlan);
        }

        if (next == before)
        {
            return;
        }

        state.State.Plan = next;
        try
        {
            await state.WriteStateAsync();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Never serve a plan that may not be stored. The next activation reads it from storage.
            state.State.Plan = before;
            DeactivateOnIdle();
            throw;
        }

        Announce(next);
    }

    private void Announce(ClusterPlan plan)
    {
        foreach (var node in plan.Nodes.Where(node => membership.CurrentSnapshot.Find(node.Name) is not null))
        {
            GrainFactory.Node(node.Name).AnnouncePlanAsync(plan.Revision).Ignore();
        }
    }
}
