using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>Turns a client's change of a job into a timestamped command.</summary>
internal sealed class JobWrites(NodeContext node, KeyReads reads, RouteWaits routeWaits, LimitedWrites limited)
    : IWriteOwner
{
    public void Serve(ulong token, GroupId group, KeyedCall call, MonoMs now, NodeOutput output)
    {
        var request = (JobRequest)call;
        if (request.Content.Meta.Length > JobContent.MetaBytesMax)
        {
            OpenCalls.Refuse(token, ErrorCode.InvalidRequest, output);
            return;
        }

        var isNewWork = request.IsNewWork;
        if (isNewWork && node.Room.IsFull(group, now))
        {
            OpenCalls.Refuse(token, ErrorCode.StorageFull, output);
            return;
        }

        if (isNewWork && node.KnownRoutes.RefusalFor(group, request.Content.Route) != ErrorCode.None)
        {
            routeWaits.Defer(new WriteCall(this, token, group, request), request.Content.Route, now, output);
            return;
        }

        var wakes = !isNewWork && request.Kind is not (JobRequestKind.Cancel or JobRequestKind.GiveUp);
        if (wakes && !MayWake(token, group, request, now, output))
        {
            return;
        }

        if (!node.Clock.TryNow(group, now, out var time))
        {
            OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
            return;
        }

        var command = request.ToCommand(time, node.NextSalt(), node.Routes.Revision);
        if (request.MayBeDelayedInLane)
        {
            command = command with { HasDelay = true };
        }

        limited.Add(new WriteCall(this, token, group, request), command, now, output);
    }

    /// <summary>Checks the route of a job that is to be sent at a new time, using the rows applied so far. If the route
    /// is gone, the job would only become dead. All other conditions are checked when the command is applied.</summary>
    /// <returns>False if the call was refused or now waits for the route.</returns>
    private bool MayWake(ulong token, GroupId group, JobRequest request, MonoMs now, NodeOutput output)
    {
        var job = reads.Look(group, new GetJob { Key = request.Key }, now, output);
        if (!job.IsOk && job.Code != ErrorCode.JobNotFound)
        {
            OpenCalls.Refuse(token, job, output);
            return false;
        }

        var isMeant = request.Kind switch
        {
            JobRequestKind.Redrive => job.State is JobState.Dead or JobState.Unknown,
            JobRequestKind.Replay => job.Body is JobView { State: JobState.Delivered, Content.Meta.IsEmpty: false },
            _ => job.State is JobState.Scheduled or JobState.Retrying,
        };
        if (!isMeant || job.Body is not JobView { Content.Route: var route }
            || node.KnownRoutes.RefusalFor(group, route) == ErrorCode.None)
        {
            return true;
        }

        routeWaits.Defer(new WriteCall(this, token, group, request), route, now, output);
        return false;
    }
}
