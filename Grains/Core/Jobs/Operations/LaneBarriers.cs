using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Operations;

/// <summary>Prevents the jobs of a running bulk operation from taking places in their lanes.</summary>
/// <remarks>An operation works in steps, and not in the order of a lane. So a job that it has revived or moved could
/// overtake one that it has not reached, and a job that it will cancel could take the place that a step has freed. Such
/// a job gets no place while the operation changes jobs. The operation notes each lane that waits for that reason, and
/// releases these lanes in its last steps. Jobs that precede the blocked one run meanwhile.</remarks>
internal sealed class LaneBarriers(ApplyContext vnode)
{
    private OperationTable Operations => vnode.Operations;

    /// <summary>Returns the key under which an operation notes a job's lane. Its id is the lane's key in braces.
    /// </summary>
    public static JobKey NoteOf(JobKey job) =>
        job.WithId([(byte)'{', .. JobPlacement.ClusteringKey(job.PartBytes(2)), (byte)'}']);

    public static byte[] KeyOf(OperationRow operation, JobKey note) =>
        LaneKeys.Queued(LaneKeys.Barriers, operation.Start.Value, note);

    /// <summary>Returns the operation that prevents a job from taking a place; null if there is none.</summary>
    public OperationRow? FindBlocking(JobKey job, JobRow row)
    {
        for (var i = 0; i < Operations.RunningCount && !vnode.Rules.AreBefore04; i++)
        {
            var operation = Operations.Running(i);
            if (operation.IsChanging && Operations.MatchesKey(i, job) && Blocks(operation, job, row))
            {
                return operation;
            }
        }

        return null;
    }

    /// <summary>Returns whether the first job of a lane must wait, and notes the lane if so.</summary>
    public bool TryBlock(JobKey job, JobRow row)
    {
        if (FindBlocking(job, row) is not { } operation)
        {
            return false;
        }

        var key = KeyOf(operation, NoteOf(job));
        if (operation.BarrierCount == 0 || !vnode.Store.TryGet(key, out _))
        {
            vnode.Store.Put(key, LaneKeys.Present);
            Operations.Put(operation with { BarrierCount = operation.BarrierCount + 1 });
        }

        return true;
    }

    /// <summary>Opens a noted lane, so that its places are assigned when the command ends. The caller lowers the
    /// operation's count.</summary>
    /// <returns>False if the operation has no such note.</returns>
    public bool Release(OperationRow operation, JobKey note)
    {
        var key = KeyOf(operation, note);
        if (!vnode.Store.TryGet(key, out _))
        {
            return false;
        }

        vnode.Store.Delete(key);
        vnode.Jobs.Lanes.Open(LaneRow.KeyOf(note));
        return true;
    }

    /// <summary>Adds the notes after the given one to a list. It adds none if the probe misses.</summary>
    /// <returns>The note after which to continue; empty at the end.</returns>
    public JobKey Scan(OperationRow operation, JobKey after, int rowsMax, List<JobKey> into)
    {
        var rows = new List<StoredRow>();
        byte[] from = [.. KeyOf(operation, after), 0];
        var end = RowKeys.After(KeyOf(operation, default));
        var isCut = vnode.Jobs.Probe.HasPage(from, end, rowsMax) && vnode.Store.ScanPage(from, end, rowsMax, rows);
        rows.FindAll(static row => !row.IsDeleted).ForEach(row => into.Add(LaneKeys.LaneOfQueued(row.Key.Span)));
        return isCut ? LaneKeys.LaneOfQueued(rows[^1].Key.Span) : default;
    }

    /// <summary>Only a bulk operation gives a job a new version with an old rank.</summary>
    private static bool WasRescheduled(OperationRow operation, JobRow row) =>
        row.Version > operation.Start && row.LaneRank < operation.Start;

    /// <summary>A job does not record which request has redriven it, so an earlier redrive counts too.</summary>
    private static bool WasRedriven(OperationRow operation, JobRow row)
    {
        var filter = operation.Spec.Filter;
        return row.RouteRevision == RedriveJob.AnyRevision
            && row.Version < operation.Start
            && (filter.Route.IsEmpty || filter.Route == row.Route)
            && row.Content.Tags.ContainsAll(filter.Tags);
    }

    private bool Blocks(OperationRow operation, JobKey job, JobRow row) => operation.Spec.Action switch
    {
        BulkAction.Cancel or BulkAction.Delete => IsOwed(operation, job, row),
        BulkAction.Move => WasRescheduled(operation, row) || IsOwed(operation, job, row),
        BulkAction.Replay => WasRescheduled(operation, row),
        BulkAction.Redrive => WasRedriven(operation, row),
        BulkAction.Run => false,
        _ => throw new InvariantViolationException($"Unknown bulk action: {operation.Spec.Action}."),
    };

    private bool IsOwed(OperationRow operation, JobKey job, JobRow row)
    {
        if (!Operations.TryFindMark(operation, job, out var isOwed))
        {
            return Operations.IsAhead(operation, job, row, isClaimed: false);
        }

        return isOwed && (row.Version < operation.Start || row.Version == Operations.MovedVersionOf(operation, job));
    }
}
