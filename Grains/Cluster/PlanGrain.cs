using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Cluster;

/// <summary>Keeps the plan in grain storage, which accepts only one writer if two activations overlap.</summary>
internal sealed class PlanGrain(
    [PersistentState("plan", PlanGrain.Storage)] IPersistentState<PlanState> state,
    SqlState sql,
    IClusterMembershipService membership,
    TimeProvider time) : PlanCalls(time)
{
    public const string Storage = "control";

    public override Task<ClusterPlan?> ReadAsync() => Task.FromResult(state.State.Plan);

    protected override async Task<ClusterPlan?> UpdateAsync(Func<ClusterPlan?, ClusterPlan?> change)
    {
        if (change(state.State.Plan) is { } next)
        {
            await WriteAsync(next);
        }

        return state.State.Plan;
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
