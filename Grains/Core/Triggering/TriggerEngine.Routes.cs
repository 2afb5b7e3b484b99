using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <content>What changes of routes, and of their limits, mean for the jobs that wait for them.</content>
public sealed partial class TriggerEngine
{
    private const int QueuesToCheck = 4;
    private int _nextToCheck;

    /// <summary>A route changed, or may send more than before: its jobs are looked at again. Without this call they are
    /// after <see cref="TriggerOptions.BlockedRetryMs"/>.</summary>
    public void OnRouteChanged(RouteKey route, MonoMs now)
    {
        Take(now);
        if (_queues.TryGetValue(route, out var queue))
        {
            Activate(queue);
        }

        ForgetSome();
    }

    /// <summary>Looks at a few queues at each change, in turn: queues of deleted routes do not pile up, and no change
    /// costs more than another.</summary>
    private void ForgetSome()
    {
        for (var i = 0; i < QueuesToCheck && _queueList.Count > 0; i++)
        {
            _nextToCheck = (_nextToCheck + 1) % _queueList.Count;
            if (IsForgettable(_queueList[_nextToCheck]))
            {
                _queueList[_nextToCheck] = _queueList[^1];
                _queueList.RemoveAt(_queueList.Count - 1);
            }
        }
    }

    private bool IsForgettable(RouteQueue queue)
    {
        var isUsed = queue.Jobs.Count > 0 || queue.Backlogs.Count > 0 || queue.ClaimCount > 0 || queue.PendingCount > 0;
        if (isUsed || queue.Overflows.Count > 0 || queue.IsActive || _routes.TryGet(queue.Key, out _))
        {
            return false;
        }

        queue.RetryAt = null;
        return _queues.Remove(queue.Key);
    }
}
