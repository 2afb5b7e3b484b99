using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>Defers a client's call until its row is in the cache. Its command then waits for the disk outside the log,
/// where it delays no claim. Calls with the same key keep their order.</summary>
internal sealed class ColdCalls(NodeContext node, IWriteOwner owner)
{
    private readonly Dictionary<JobKey, List<WriteCall>> _deferred = [];

    /// <returns>False if the call can be served now.</returns>
    public bool TryDefer(ulong token, GroupId group, KeyedCall call, NodeOutput output)
    {
        if (!_deferred.TryGetValue(call.Key, out var calls))
        {
            if (LoadsOf(group, call) is not { Length: > 0 } loads)
            {
                return false;
            }

            calls = [];
            _deferred.Add(call.Key, calls);
            output.Fetches.Add(FetchOf(group, call.Key, loads));
        }

        node.Calls.Open();
        calls.Add(new WriteCall(owner, token, group, call));
        return true;
    }

    private Action[] LoadsOf(GroupId group, KeyedCall call)
    {
        // A new id almost never needs the disk, and a worker's report must not wait behind other calls.
        if (call is JobRequest { Kind: JobRequestKind.Create } or LeaseCall or RestoreJobBlock
            or CreateJobBlock or FillVNode or GetLosses)
        {
            return [];
        }

        var jobs = (JobStateMachine)node.Replicas[group].Machine;
        jobs.Probe.Begin();
        if (!jobs.Probe.IsActive)
        {
            return [];
        }

        if (call is GetSchedule { FindsSuccess: true })
        {
            jobs.VNode.Probe.Alerts.HasSuccess(call.Key);
        }
        else if (call is GetSchedule or ChangeSchedule)
        {
            jobs.VNode.Probe.HasSchedule(call.Key);
        }
        else if (call is GetLane or ChangeLane)
        {
            jobs.VNode.Probe.Lanes.VisitWhole(call.Key);
        }
        else
        {
            jobs.VNode.Probe.HasJob(call.Key);
            jobs.VNode.Probe.Lanes.PeekLaneOf(call.Key);
        }

        return jobs.Probe.End();
    }

    private RowFetch FetchOf(GroupId group, JobKey key, Action[] loads) =>
        new(group, FetchPriority.Call, loads) { Resume = (now, output) => Resume(key, now, output) };

    private void Resume(JobKey key, MonoMs now, NodeOutput output)
    {
        _deferred.Remove(key, out var calls);
        foreach (var call in calls!)
        {
            node.Calls.Resume(call, now, output);
        }
    }
}
