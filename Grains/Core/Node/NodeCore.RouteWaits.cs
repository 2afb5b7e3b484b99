using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <content>Handles new work for a route that this node does not know. Its route table may be stale, so the node checks
/// with the system group before it refuses. A redrive, a run-now and a move also count as new work.</content>
public sealed partial class NodeCore
{
    private readonly Queue<WaitingCall> _routeWaits = new();
    private long _waitsLookedAtRequest;
    private CommandNumber _waitsLookedAtRevision;

    /// <summary>Checks that this node knows the route. A create carries the revision of the node's route table, and the
    /// vnode refuses revisions below its floor.</summary>
    private ErrorCode RefusalFor(GroupId group, RouteKey key)
    {
        if (Find(group)?.Machine is JobStateMachine jobs && Routes.Revision < jobs.RouteFloor)
        {
            return ErrorCode.Unavailable;
        }

        if (!Routes.TryGet(key, out var route))
        {
            return ErrorCode.RouteNotFound;
        }

        return route.IsDeleting ? ErrorCode.RouteDeleted : ErrorCode.None;
    }

    /// <summary>Checks the route of the job for a redrive, run-now or move, using the rows applied so far. If the route
    /// is gone, the job would only become dead. All other conditions are checked when the command is applied.</summary>
    /// <returns>False if the call was refused or now waits for the route.</returns>
    private bool MayWake(ulong token, GroupId group, JobRequest request, MonoMs now, NodeOutput output)
    {
        var job = Look(new PendingRead(token, group, request.Key, null), now, output);
        if (!job.IsOk && job.Code != ErrorCode.JobNotFound)
        {
            output.Answers.Add(new CallAnswer(token, job, default));
            return false;
        }

        var isMeant = request.Kind == JobRequestKind.Redrive
            ? job.State is JobState.Dead or JobState.Unknown
            : job.State is JobState.Scheduled or JobState.Retrying;
        if (!isMeant || job.View is not { Content.Route: var route } || RefusalFor(group, route) == ErrorCode.None)
        {
            return true;
        }

        AwaitRoute(token, group, request with { Content = new JobContent { Route = route } }, now, output);
        return false;
    }

    /// <summary>Holds a call until the route appears, or the route table is confirmed after the call arrived.</summary>
    private void AwaitRoute(ulong token, GroupId group, JobRequest request, MonoMs now, NodeOutput output)
    {
        if (_routeWaits.Count >= _options.RouteWaitsMax)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Overloaded), default));
            return;
        }

        _callCount++;
        _routeWaits.Enqueue(new WaitingCall(token, group, request, Gate.LastRequest, now + _options.RouteWaitMs));
        Gate.AskSoon();
    }

    /// <summary>Rechecks the waiting calls after a change or confirmation of the route table, or a timeout.</summary>
    private void AdvanceRouteWaits(MonoMs now, NodeOutput output)
    {
        if (_routeWaits.Count == 0)
        {
            return;
        }

        Gate.IsConfirmed(now);
        var isNews = Gate.ConfirmedRequest != _waitsLookedAtRequest || Routes.Revision != _waitsLookedAtRevision;
        if (!isNews && now < _routeWaits.Peek().Deadline)
        {
            return;
        }

        _waitsLookedAtRequest = Gate.ConfirmedRequest;
        _waitsLookedAtRevision = Routes.Revision;
        for (var left = _routeWaits.Count; left > 0; left--)
        {
            var call = _routeWaits.Dequeue();
            if (!TryEndWait(call, now, output))
            {
                _routeWaits.Enqueue(call);
            }
        }
    }

    private bool TryEndWait(in WaitingCall call, MonoMs now, NodeOutput output)
    {
        var refusal = RefusalFor(call.Group, call.Request.Content.Route);
        if (refusal == ErrorCode.None)
        {
            _callCount--;
            Call(call.Token, call.Group, call.Request, now, output);
            return true;
        }

        var isProven = Gate.ConfirmedRequest > call.AfterRequest;
        if (!isProven && now < call.Deadline)
        {
            return false;
        }

        _callCount--;
        var code = isProven ? refusal : ErrorCode.Unavailable;
        output.Answers.Add(new CallAnswer(call.Token, new JobAnswer(code), default));
        return true;
    }

    private MonoMs NextRouteWait() =>
        _routeWaits.TryPeek(out var first) ? first.Deadline : MonoMs.Never;

    /// <summary>A call that waits for its route. Only the response to a gate request later than
    /// <paramref name="AfterRequest"/> proves that the route does not exist.</summary>
    private readonly record struct WaitingCall(
        ulong Token, GroupId Group, JobRequest Request, long AfterRequest, MonoMs Deadline);
}
