using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs.Operations;

/// <summary>Finds the jobs for the next step of one bulk operation, on the leader. If a step is lost, the leader
/// discards the planner, and a new one continues at the stored cursor.</summary>
internal sealed class OperationPlanner(ApplyContext vnode, OperationRow started)
{
    /// <summary>A step ends with the job at which the keys and metas reach this size.</summary>
    private const int BytesMax = 512 * 1024;

    /// <summary>The cursor is saved after this many reads, even if they have found few jobs.</summary>
    private const int ReadsMax = 64;

    private readonly JobSearch _search = new(vnode, started.Spec.Filter, started.Cursor, needsRows: true);
    private readonly List<FoundJob> _found = [];
    private List<OperationItem> _items = [];
    private JobKey _marksAfter;
    private JobKey _lanesAfter;
    private int _bytes;
    private int _readCount;

    /// <summary>The maximum number of jobs in a step. Triggers wait while a step is applied.</summary>
    private int ItemsMax => vnode.Options.SearchRowsMax / 2;

    private int MarksPerRead => ItemsMax / 4;

    /// <summary>Does a limited amount of reading. Returns the step once it is complete; otherwise null. The next call
    /// must wait until that step is applied.</summary>
    public AdvanceOperation? Plan(OperationRow operation, Func<RouteKey, bool> hasRoute)
    {
        var isAtEnd = operation switch
        {
            { HasJobsLeft: false } => ReadBarriers(operation),
            _ when operation.Cursor == JobPosition.End => ReadMarks(operation, hasRoute),
            _ => Search(hasRoute),
        };
        if (vnode.Jobs.Probe.HasMissed)
        {
            return null;
        }

        if (!isAtEnd && _items.Count < ItemsMax && _bytes < BytesMax && ++_readCount < ReadsMax)
        {
            return null;
        }

        var step = new AdvanceOperation
        {
            Operation = operation.Start,
            Step = operation.StepCount,
            Cursor = JobPosition.Max(operation.Cursor, _search.Position),
            Items = _items,
        };
        _items = [];
        _bytes = 0;
        _readCount = 0;
        return step;
    }

    private bool Search(Func<RouteKey, bool> hasRoute)
    {
        _search.Step(ItemsMax - _items.Count, _found, BytesMax);
        _found.RemoveAll(static job => job.Key.Collection == Locks.Home);
        _found.ForEach(job => Add(job.Key, job.Row, JobPosition.Of(job.Key, job.Row!), hasRoute));
        _found.Clear();
        return _search.IsAtEnd;
    }

    private bool ReadMarks(OperationRow operation, Func<RouteKey, bool> hasRoute)
    {
        var keys = new List<JobKey>();
        var reached = vnode.Operations.ScanMarks(operation, _marksAfter, MarksPerRead, keys);
        keys.ForEach(key => vnode.Probe.HasJob(key));
        if (vnode.Jobs.Probe.HasMissed)
        {
            return false;
        }

        _marksAfter = reached;
        keys.ForEach(key => Add(key, vnode.Jobs.Find(key), JobPosition.End, hasRoute));
        return _marksAfter.IsEmpty;
    }

    private bool ReadBarriers(OperationRow operation)
    {
        var notes = new List<JobKey>();
        var reached = vnode.Barriers.Scan(operation, _lanesAfter, MarksPerRead, notes);
        if (vnode.Jobs.Probe.HasMissed)
        {
            return false;
        }

        _lanesAfter = reached;
        notes.ForEach(note => _items.Add(new OperationItem(note, Due: default, MayWake: false)));
        return _lanesAfter.IsEmpty;
    }

    private void Add(JobKey key, JobRow? row, JobPosition position, Func<RouteKey, bool> hasRoute)
    {
        var due = row is { IsUnfinished: true } ? row.Due : default;
        _items.Add(new OperationItem(key, due, row is not null && hasRoute(row.Route)) { Position = position });
        _bytes += key.Bytes.Length + (row?.PayloadBytes ?? 0);
    }
}
