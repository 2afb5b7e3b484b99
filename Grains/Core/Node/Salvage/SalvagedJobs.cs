using System.Linq;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>A job of a damaged store.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Row">Its row; null if only its id is left.</param>
/// <param name="IsCertain">Whether no lost row can have been newer.</param>
internal readonly record struct SalvagedJob(JobKey Key, JobRow? Row, bool IsCertain);

/// <summary>Finds the jobs in the rows of a damaged store.</summary>
/// <remarks>A waiting job has a row in due order, and a pointer to it under its id. The entry that ends the job changes
/// both. So if either of them is certain, it shows whether the job still waits.</remarks>
internal sealed class SalvagedJobs(SalvagedRows rows)
{
    private readonly ByteWriter _key = new();

    /// <summary>Returns the jobs. Those that are certain to be in due order come first, so they keep their places in
    /// lanes. An uncertain row may repeat a job.</summary>
    public IEnumerable<SalvagedJob> All()
    {
        var inDueOrder = RowPages.Read(rows, RowSpace.Due, RowSpace.Backlog).Select(OfDueRow);
        var byId = RowPages.Read(rows, RowSpace.Jobs).Select(OfIdRow).OfType<SalvagedJob>();
        var withoutPointer = inDueOrder.Where(job => !job.IsCertain && !IsIdCertain(job.Key));
        return inDueOrder.Where(static job => job.IsCertain).Concat(byId).Concat(withoutPointer);
    }

    public bool IsIdCertain(JobKey key) => rows.IsCertain(RowKeys.WriteJob(_key, key));

    private SalvagedJob OfDueRow(StoredRow stored)
    {
        var row = JobTable.Decode(stored.Value);
        var prefixBytes = row.InBacklog ? RowKeys.BacklogPrefix(row.Route).Length : 1;
        var key = RowKeys.ReadPosition(stored.Key.Span, prefixBytes).Key;
        return new SalvagedJob(key, row, rows.IsCertain(stored.Key.Span));
    }

    /// <returns>Null for a pointer to a certain place. Its row was found in due order, or has been deleted.</returns>
    private SalvagedJob? OfIdRow(StoredRow stored)
    {
        var key = RowKeys.JobOf(stored.Key.Span[1..]);
        if (!JobPlace.TryRead(stored.Value.Span, out var place))
        {
            return new SalvagedJob(key, JobTable.Decode(stored.Value), IsIdCertain(key));
        }

        var placeKey = place.WriteKey(_key, key).ToArray();
        if (rows.IsCertain(placeKey))
        {
            return null;
        }

        var row = rows.TryGet(placeKey, out var value) ? JobTable.Decode(value) : null;
        return new SalvagedJob(key, row, IsCertain: false);
    }
}
