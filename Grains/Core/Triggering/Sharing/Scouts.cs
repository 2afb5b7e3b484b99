namespace TimeMachine.Core.Triggering;

/// <summary>Lets single jobs of lanes go although their route's window is full of requests that hang, or is held. Only
/// such a <i>scout</i> can show that some lanes are at fault, and not the recipient.</summary>
/// <remarks>A scout is the newest untried job. It is <i>fresh</i> if it was queued after all jobs of lanes that have
/// begun. Fresh scouts have their own timer, so the old jobs of failing lanes cannot use up their turns.
/// <para>An accepted job resets both timers. Until then, the intervals grow, which spares a recipient that is down.
/// </para></remarks>
internal sealed class Scouts(TriggerOptions options)
{
    /// <summary>After this many fresh scouts in a row, the recipient is probably down.</summary>
    private const int FreshMax = 30;

    private MonoMs _newestQueuedAt;
    private MonoMs _freshAt;
    private MonoMs _oldAt;
    private int _freshCount;
    private int _oldCount;
    private bool _isStopped;

    /// <summary>Returns the earliest time at which a job may scout; null if it may not.</summary>
    /// <param name="job">An untried job of a lane.</param>
    /// <param name="stalledAt">When the route's open requests count as hanging; null if it has none.</param>
    /// <param name="isHeld">Whether the route is held.</param>
    public MonoMs? TimeFor(in QueuedJob job, MonoMs? stalledAt, bool isHeld)
    {
        if (_isStopped)
        {
            return null;
        }

        var isFresh = job.QueuedAt > _newestQueuedAt;
        if (isFresh && isHeld)
        {
            return _freshAt;
        }

        return stalledAt is { } at ? MonoMs.Max(at, isFresh ? _freshAt : _oldAt) : null;
    }

    /// <summary>Called for each job of a lane that begins.</summary>
    public void OnBegun(MonoMs queuedAt, bool isScout, MonoMs now)
    {
        if (isScout && queuedAt > _newestQueuedAt)
        {
            _freshCount = Math.Min(_freshCount + 1, FreshMax);
            var waitMs = _freshCount < FreshMax ? Doubled(_freshCount, options.UntriedProbeMs) : options.HoldMaxMs;
            _freshAt = now + waitMs;
        }

        if (isScout)
        {
            _oldCount = Math.Min(_oldCount + 1, FreshMax);
            _oldAt = now + Doubled(_oldCount, options.HoldMaxMs);
        }

        _newestQueuedAt = MonoMs.Max(_newestQueuedAt, queuedAt);
    }

    public void OnAccepted()
    {
        _freshAt = default;
        _oldAt = default;
        _freshCount = 0;
        _oldCount = 0;
        _isStopped = false;
    }

    /// <summary>Called for a refusal that concerns no lane. No scout goes until a job is accepted.</summary>
    public void Stop() => _isStopped = true;

    private long Doubled(int count, int limitMs) => Math.Min((long)options.StallMs << (count - 1), limitMs);
}
