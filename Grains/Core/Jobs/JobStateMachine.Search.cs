using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs;

public sealed partial class JobStateMachine
{
    /// <summary>False while this replica indexes jobs that an older version has written.</summary>
    public bool IsIndexed => Jobs.Index.IsComplete;

    /// <summary>The approximate size of the rows that a merge must keep, in bytes.</summary>
    public long StoredBytes => RowBytes + Jobs.Index.Counters.Bytes + Jobs.Finished.StoredBytes;

    /// <summary>The bulk operations of all databases, in the order of their starts.</summary>
    public IEnumerable<OperationRow> AllOperations => Operations.All;

    internal OperationTable Operations => _vnode.Operations;

    /// <summary>Answers a read. Each item but the last is null, and stands for a limited amount of work. Entries may be
    /// applied between items.</summary>
    /// <exception cref="InvariantViolationException">The query needs the missing index.</exception>
    public IEnumerable<QueryResult?> Query(VNodeQuery query)
    {
        Invariant.Require(IsIndexed || query.Kind == QueryKind.Operations);
        return new QueryRun(_vnode, query).Steps();
    }

    internal OperationPlanner PlannerOf(OperationRow operation) => new(_vnode, operation);
}
