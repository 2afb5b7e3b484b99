namespace TimeMachine.Core.Triggering;

/// <summary>The open requests of one route's lanes on this node. Those that hang leave the route's
/// <see cref="SendWindow"/>, so that they keep no other lane waiting.</summary>
/// <remarks>A long wait alone proves nothing, because the request may be in the queue of a slow recipient. So a request
/// must be <i>passed</i>: the recipient has accepted a later one in much less time.
/// <para>The requests outlast a revision of the route, so this is not a part of its window.</para></remarks>
internal sealed class LaneRequests(TriggerOptions options)
{
    /// <summary>The written requests that have not been passed, oldest first.</summary>
    private readonly LinkedList<ClaimRecord> _unpassed = [];

    /// <summary>The claims of failing lanes.</summary>
    private int _failingCount;

    /// <summary>Those of them that have not been passed.</summary>
    private int _failingInWindowCount;

    public int PassedCount { get; private set; }

    /// <summary>When the oldest request that has not been passed was written; null if there is none.</summary>
    public MonoMs? OldestAt => _unpassed.First?.Value.WrittenAt;

    /// <summary>Returns whether a failing lane may make a claim. Such lanes get half of the window. Together with
    /// their passed requests, they get half of <paramref name="openMax"/>.</summary>
    public bool HasRoomForFailing(int windowSize, int openMax) =>
        _failingInWindowCount < Math.Max(1, windowSize / 2) && _failingCount < Math.Max(1, openMax / 2);

    public void OnBegun(ClaimRecord claim)
    {
        if (claim.IsOfFailingLane)
        {
            _failingCount++;
            _failingInWindowCount++;
        }
    }

    public void OnWritten(ClaimRecord claim)
    {
        if (claim.IsInLane)
        {
            claim.LaneRequest = _unpassed.AddLast(claim);
        }
    }

    /// <summary>Called when the recipient is done with a request, which then can no longer be passed.</summary>
    public void OnClosed(ClaimRecord claim)
    {
        if (claim.LaneRequest is { } request)
        {
            _unpassed.Remove(request);
            claim.LaneRequest = null;
        }
    }

    /// <summary>Called when a claim has freed its slot.</summary>
    public void OnEnded(ClaimRecord claim)
    {
        _failingCount -= claim.IsOfFailingLane ? 1 : 0;
        if (claim.IsPassed)
        {
            PassedCount--;
        }
        else
        {
            LeaveWindow(claim);
        }
    }

    /// <summary>Marks the next request that an accepted one has passed, and returns it; null if there is none.
    /// </summary>
    public ClaimRecord? TakePassedBy(ClaimRecord accepted, MonoMs now)
    {
        var stallMs = options.StallMsBeside(now - accepted.WrittenAt);
        if (_unpassed.First?.Value is not { } claim || now - claim.WrittenAt < stallMs)
        {
            return null;
        }

        LeaveWindow(claim);
        claim.IsPassed = true;
        PassedCount++;
        return claim;
    }

    private void LeaveWindow(ClaimRecord claim)
    {
        OnClosed(claim);
        _failingInWindowCount -= claim.IsOfFailingLane ? 1 : 0;
    }
}
