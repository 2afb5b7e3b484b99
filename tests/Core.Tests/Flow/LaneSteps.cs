using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The steps of operators and leaders with the limits, rewinds and bulk operations of lanes.</summary>
internal static class LaneSteps
{
    public static readonly JobFilter Shop = new() { Database = "shop" };

    public static LaneRow? LaneOf(this AVnode vnode, string key = "k") =>
        vnode.Machine.VNode.Jobs.Lanes.Find(AVnode.Key(key));

    public static JobAnswer Fix(this AVnode vnode, LaneTerms limits) =>
        vnode.Apply(new FixLane { Time = vnode.Now, Key = AVnode.Key("k"), Limits = limits });

    /// <summary>Writes a job as a request with a delay does.</summary>
    public static JobAnswer EnterDelayed(this AVnode vnode, string id, long delayMs = 0) =>
        vnode.Apply(vnode.EntryOf(id, delayMs) with { HasDelay = vnode.Level >= new FeatureLevel(5) });

    /// <returns>The number of commands.</returns>
    public static int Rewind(this AVnode vnode)
    {
        var rewinder = new LaneRewinder(vnode.Machine.VNode);
        var entryCount = vnode.Log.Count;
        while (vnode.Level >= new FeatureLevel(5) && rewinder.IsNeeded(vnode.Now))
        {
            if (rewinder.Plan(vnode.Now) is { } rewind)
            {
                vnode.Apply(rewind);
            }
        }

        return vnode.Log.Count - entryCount;
    }

    public static PutOperation StartOf(this AVnode vnode, BulkAction action, JobFilter filter, long byMs = 0) => new()
    {
        Time = vnode.Now,
        Spec = new OperationSpec { Id = (ulong)vnode.Log.Count, Action = action, Filter = filter, ByMs = byMs },
    };

    /// <returns>False if the last operation needs no further step.</returns>
    public static bool StepOperation(this AVnode vnode)
    {
        var operation = vnode.Machine.AllOperations.Last();
        var planner = vnode.Machine.PlannerOf(operation);
        var step = default(AdvanceOperation);
        while (operation.NeedsSteps && step is null)
        {
            step = planner.Plan(operation, static _ => true);
        }

        return step is not null && vnode.Apply(step with { Time = vnode.Now }).IsOk;
    }

    /// <summary>Runs each job that has a place and is due, until none is left, and returns their ids.</summary>
    public static List<string> RunDue(
        this AVnode vnode, OutcomeKind outcome = OutcomeKind.Complete, int countMax = int.MaxValue)
    {
        var ids = new List<string>();
        for (vnode.AdvanceLanes(); ids.Count < countMax && vnode.Due(vnode.Now + 1) is [var id, ..];)
        {
            vnode.Apply(vnode.OutcomeOf(id, vnode.Claim(id), outcome) with { KeepsDelivered = true });
            ids.Add(id);
            vnode.Now += 1;
            vnode.AdvanceLanes();
        }

        return ids;
    }
}
