using System.Linq;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>Writes the jobs, schedules, lanes and bulk operations of a damaged store into an empty vnode. The vnode
/// derives its indexes, counts and sums from them, so their lost rows cost nothing.</summary>
internal sealed class VNodeRebuild(SalvagedRows rows, RepairedVNode vnode, UnixMs now)
{
    private readonly Dictionary<JobKey, OpenClaim> _claims = [];
    private bool _areClaimsKnown;
    private UnixMs _time;

    /// <summary>The unfinished jobs and the jobs in doubt whose rows were certain.</summary>
    public long CertainCount { get; private set; }

    private ApplyContext State => vnode.State;

    public void Run(ApplyContext saved, List<OpenClaim> claims, CheckpointEstimate checkpoint)
    {
        _time = checkpoint.Time;
        _areClaimsKnown = rows.IsCertain(RowKeys.Meta);
        claims.ForEach(claim => _claims[claim.Key] = claim);
        State.Applied = checkpoint.Applied;
        State.NumbersAhead = checkpoint.NumbersAhead;
        TakeOver(saved);
        AddLanes();
        foreach (var job in new SalvagedJobs(rows).All())
        {
            Add(job);
        }

        AddSchedules();
        AddOperations();
    }

    private static JobKey KeyOf(StoredRow row) => RowKeys.JobOf(row.Key.Span[1..]);

    private void TakeOver(ApplyContext saved)
    {
        State.Clock = saved.Clock;
        State.LastRestart = saved.LastRestart;
        vnode.UseRulesOfRepair();
        State.Jobs.Finished.Clock = saved.Jobs.Finished.Clock;
        State.Jobs.RaiseFloors(saved.Jobs.Floors);

        var writer = new ByteWriter();
        saved.Fences.Write(writer);
        var fences = new ByteReader(writer.Written);
        State.Fences.Read(ref fences);
        if (rows.TryGet(LossTable.StateKey, out var losses))
        {
            Invariant.Require(State.Losses.TryAdopt(losses.Span));
        }
    }

    private void AddLanes()
    {
        foreach (var stored in RowPages.Read(rows, RowSpace.Lanes))
        {
            var lane = LaneRow.Decode(KeyOf(stored), stored.Value.Span);
            if (lane.FixedTerms.IsSet)
            {
                vnode.Change(_time, () => State.Jobs.Lanes.Open(lane.Key).SetFixedTerms(lane.FixedTerms, _time));
            }
        }
    }

    private void Add(SalvagedJob job)
    {
        var old = State.Jobs.Find(job.Key);
        if (job.Row is not { } row)
        {
            vnode.NoteLost(job.Key);
            return;
        }

        if (State.Jobs.IsGone(row) || old?.NewestVersion >= row.NewestVersion || old is { IsUnfinished: true })
        {
            return;
        }

        CertainCount += job.IsCertain && (row.IsUnfinished || Doubts.IsInDoubt(row)) ? 1 : 0;
        var isInDoubt = job.IsCertain ? row.IsUnfinished && MayHaveLostClaim(row) : Doubts.CanApplyTo(row);
        vnode.Change(_time, () => Put(job.Key, old, isInDoubt ? Doubts.Of(row, now) : row));
    }

    /// <summary>Only its claim records that a job was cancelled during an attempt.</summary>
    private bool MayHaveLostClaim(JobRow row) =>
        !_areClaimsKnown && !row.IsParked && row.Due - State.Options.ClaimLeadMs <= _time;

    private void Put(JobKey key, JobRow? old, JobRow row)
    {
        State.Jobs.Put(key, old, row);
        if (row.IsUnfinished && _areClaimsKnown && _claims.TryGetValue(key, out var claim))
        {
            State.Jobs.PutClaim(claim with { Route = row.Route, RowState = row.State }, row);
        }
    }

    private void AddSchedules()
    {
        foreach (var stored in RowPages.Read(rows, RowSpace.Schedules))
        {
            State.Schedules.Put(KeyOf(stored), null, ScheduleTable.Decode(stored.Value));
        }
    }

    /// <summary>The operations come last, so that they do not mark the jobs above as changed. Their barriers in lanes
    /// are not rebuilt.</summary>
    private void AddOperations()
    {
        var markCounts = new Dictionary<long, long>();
        foreach (var mark in RowPages.Read(rows, RowSpace.Marks))
        {
            var start = RowKeys.ReadDue(mark.Key.Span, prefixBytes: 1).Value;
            markCounts[start] = markCounts.GetValueOrDefault(start) + 1;
        }

        var saved = new OperationTable(rows, new RowProbe(rows));
        saved.Load();
        foreach (var operation in saved.All)
        {
            var markCount = operation.HasJobsLeft ? markCounts.GetValueOrDefault(operation.Start.Value) : 0;
            State.Operations.Put((operation with { MarkCount = markCount, BarrierCount = 0 }).Settled(_time));
        }

        foreach (var mark in RowPages.Read(rows, RowSpace.Marks).Where(IsOfRunningOperation))
        {
            State.Store.Put(mark.Key.Span, mark.Value.Span);
        }
    }

    private bool IsOfRunningOperation(StoredRow mark)
    {
        var start = new CommandNumber(RowKeys.ReadDue(mark.Key.Span, prefixBytes: 1).Value);
        return State.Operations.Find(start) is { MarkCount: > 0 };
    }
}
