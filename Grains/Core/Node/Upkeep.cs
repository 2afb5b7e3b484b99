using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Node;

/// <summary>The background work of one vnode's leader: its index, then its bulk operations in turn.</summary>
internal sealed class Upkeep(GroupReplica replica, JobStateMachine jobs)
{
    private readonly Dictionary<CommandNumber, OperationPlanner> _planners = [];
    private readonly Dictionary<CommandNumber, long> _doubts = [];
    private int _turn;

    public GroupReplica Replica => replica;

    public JobStateMachine Jobs => jobs;

    public bool IsDone => jobs.IsIndexed && jobs.Operations.RunningCount == 0;

    /// <summary>Returns the operation whose turn it is. At least one must be running.</summary>
    public OperationRow NextOperation()
    {
        _turn = (_turn + 1) % jobs.Operations.RunningCount;
        foreach (var start in _planners.Keys)
        {
            if (jobs.Operations.Find(start) is not { NeedsSteps: true })
            {
                _planners.Remove(start);
                _doubts.Remove(start);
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

    /// <summary>Returns the node's last request to the system group at the time when an operation first missed a route.
    /// </summary>
    public long FirstDoubt(OperationRow operation, long lastRequest) =>
        _doubts.TryAdd(operation.Start, lastRequest) ? lastRequest : _doubts[operation.Start];

    /// <summary>Makes an operation continue at its stored cursor.</summary>
    public void Discard(OperationRow operation) => _planners[operation.Start] = jobs.PlannerOf(operation);

    /// <summary>Makes all operations continue at their stored cursors, because a step was lost.</summary>
    public void Reset() => _planners.Clear();
}
