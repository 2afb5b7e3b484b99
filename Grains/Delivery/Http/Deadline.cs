using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Ends an exchange that exceeds its time limit, unless the node extends it. All exchanges of a connection
/// share one timer, which is cheaper than a cancellation source for each.</summary>
internal sealed class Deadline : IDisposable
{
    /// <summary>How long to wait for the node's decision, because its thread may hang or have ended.</summary>
    private static readonly TimeSpan DecisionWaitMax = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly Action _expire;
    private readonly ITimer _timer;
    private long _begun;
    private TimeSpan _limit;

    /// <summary>The link of the running exchange; null if none runs.</summary>
    private IAttemptLink? _link;
    private volatile bool _isExpired;

    public Deadline(TimeProvider time, Action expire)
    {
        _time = time;
        _expire = expire;
        _timer = time.CreateTimer(
            static state => ((Deadline)state!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public bool IsExpired => _isExpired;

    public void Start(TimeSpan limit, IAttemptLink link)
    {
        lock (_gate)
        {
            _link = link;
            SetLimit(limit);
        }
    }

    /// <summary>Stops the timer. Returns false if the time limit was already exceeded.</summary>
    public bool TryStop()
    {
        lock (_gate)
        {
            _link = null;
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            return !_isExpired;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void SetLimit(TimeSpan limit)
    {
        _begun = _time.GetTimestamp();
        _limit = limit;
        _timer.Change(limit, Timeout.InfiniteTimeSpan);
    }

    private void OnTimer()
    {
        IAttemptLink link;
        lock (_gate)
        {
            if (_link is null)
            {
                return;
            }

            // The timer may fire a few ms early, or late because of the previous exchange. So compare with the clock.
            var left = _limit - _time.GetElapsedTime(_begun);
            if (left > TimeSpan.Zero)
            {
                _timer.Change(left + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
                return;
            }

            link = _link;
        }

        ExtendOrExpireAsync(link).EndProcessOnFailure();
    }

    private async Task ExtendOrExpireAsync(IAttemptLink link)
    {
        TimeSpan extension;
        try
        {
            extension = await link.ExtendTimeoutAsync().WaitAsync(DecisionWaitMax, _time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            extension = TimeSpan.Zero;
        }

        lock (_gate)
        {
            if (_link != link)
            {
                // The response has arrived meanwhile, and the connection may carry another request.
                return;
            }

            if (extension > TimeSpan.Zero)
            {
                SetLimit(extension);
                return;
            }

            _isExpired = true;
        }

        _expire();
    }
}
