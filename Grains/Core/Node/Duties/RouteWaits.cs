using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>Defers new work for a route that this node does not know. Its route table may be stale, so the node checks
/// with the system group before it refuses. A redrive, a run-now and a move also count as new work.</summary>
internal sealed class RouteWaits(NodeContext node) : Duty
{
    private readonly Queue<RouteWait> _waits = new();
    private long _lookedAtRequest;
    private CommandNumber _lookedAtRevision;

    /// <summary>Defers a call until the route appears, or the table is confirmed after the call arrived.</summary>
    public void Defer(in WriteCall call, RouteKey route, MonoMs now, NodeOutput output)
    {
        if (_waits.Count >= node.Options.RouteWaitsMax)
        {
            OpenCalls.Refuse(call.Token, ErrorCode.Overloaded, output);
            return;
        }

        node.Calls.Open();
        _waits.Enqueue(new RouteWait(call, route, node.Gate.LastRequest, now + node.Options.RouteWaitMs));
        node.Gate.AskSoon();
    }

    public override MonoMs NextDeadline(MonoMs now) => _waits.Count > 0 ? _waits.Peek().Deadline : MonoMs.Never;

    /// <summary>Rechecks the waiting calls after a change or confirmation of the route table, or a timeout.</summary>
    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (_waits.Count == 0)
        {
            return;
        }

        var confirmed = node.Gate.LatestConfirmedRequest();
        var isNews = confirmed != _lookedAtRequest || node.Routes.Revision != _lookedAtRevision;
        if (!isNews && now < _waits.Peek().Deadline)
        {
            return;
        }

        _lookedAtRequest = confirmed;
        _lookedAtRevision = node.Routes.Revision;
        for (var left = _waits.Count; left > 0; left--)
        {
            var wait = _waits.Dequeue();
            if (!TryEnd(wait, confirmed, now, output))
            {
                _waits.Enqueue(wait);
            }
        }
    }

    private bool TryEnd(in RouteWait wait, long confirmedRequest, MonoMs now, NodeOutput output)
    {
        var call = wait.Call;
        var refusal = node.KnownRoutes.RefusalFor(call.Group, wait.Route);
        if (refusal == ErrorCode.None)
        {
            node.Calls.Resume(call, now, output);
            return true;
        }

        var isProven = confirmedRequest > wait.AfterRequest;
        if (!isProven && now < wait.Deadline)
        {
            return false;
        }

        node.Calls.Answer(call.Token, new JobAnswer(isProven ? refusal : ErrorCode.Unavailable), output);
        return true;
    }

    /// <summary>A call that waits for its route. Only the response to a gate request later than
    /// <paramref name="AfterRequest"/> proves that the route does not exist.</summary>
    private readonly record struct RouteWait(WriteCall Call, RouteKey Route, long AfterRequest, MonoMs Deadline);
}
