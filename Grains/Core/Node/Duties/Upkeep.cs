using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Node;

/// <summary>The background work of one vnode's leader: its index, then its bulk operations in turn.</summary>
internal sealed class Upkeep(GroupReplica replica, JobStateMachine jobs)
    : VNodeWork(replica, new RowWait(FetchPriority.Bulk))
{
    private readonly Dictionary<CommandNumber, OperationPlanner> _planners = [];
    private readonly Dictionary<CommandNumber, long> _firstMisses = [];
    private int _turn;

    public bool IsDone => jobs.IsIndexed && jobs.Operations.RunningCount == 0;

    /// <summary>Returns the operation whose turn it is. At least one must be running.</summary>
    public OperationRow NextOperation()
    {
        // An operation keeps its turn while it fetches, because its rows could be evicted.
        _turn = (_turn + (Rows.IsRepeat ? 0 : 1)) % jobs.Operations.RunningCount;
        foreach (var start in _planners.Keys)
        {
            if (jobs.Operations.Find(start) is not { NeedsSteps: true })
            {
                _planners.Remove(start);
                _firstMisses.Remove(start);
            }
        }

        return jobs.Operations.Running(_turn);
    }

    /// <inheritdoc cref="OperationPlanner.Plan"/>
    public AdvanceOperation? Plan(OperationRow operation, Func<RouteKey, bool> hasRoute)
    {
        if (!_planners.TryGetValue(operation.Start, out var planner))
        {
            _planners[operation.Start] = planner = jobs.PlannerOf(operation);
        }

        return planner.Plan(operation, hasRoute);
    }

    /// <summary>Returns the number of the last permit request that the node had sent when an operation first found a
    /// job without a route.</summary>
    public long RequestAtFirstMiss(OperationRow operation, long lastRequest) =>
        _firstMisses.TryAdd(operation.Start, lastRequest) ? lastRequest : _firstMisses[operation.Start];

    /// <summary>Makes an operation continue at its stored cursor.</summary>
    public void Discard(OperationRow operation) => _planners[operation.Start] = jobs.PlannerOf(operation);

    /// <summary>Makes an operation continue at the cursor that it has after its open step.</summary>
    public void Shorten(OperationRow operation) => _planners.Remove(operation.Start);

    /// <summary>Makes all operations continue at their stored cursors, because a step was lost.</summary>
    public void Reset() => _planners.Clear();
}
