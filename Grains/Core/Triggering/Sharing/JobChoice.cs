namespace TimeMachine.Core.Triggering;

/// <summary>Chooses the next job of a route. That is the oldest one, unless it may fail and an untried job can pass it.
/// </summary>
internal sealed class JobChoice(RouteQueue queue, TriggerOptions options)
{
    /// <summary>Whether an untried job might go although the route is blocked.</summary>
    public bool MayOvertake =>
        Jobs.HasUntried && (Window.Overtaking.IsOn || Jobs.Min.IsOfFailingLane || OldestRequestAt is not null);

    private QueuedJobs Jobs => queue.Jobs;

    private SendWindow Window => queue.Window;

    private MonoMs? OldestRequestAt => queue.LaneRequests.OldestAt;

    private bool IsNewestInLane => Jobs.HasUntried && NewestUntried.IsInLane;

    private QueuedJob NewestUntried => queue.PrefersNew ? Jobs.FirstUntried : Jobs.LastUntried;

    /// <summary>Returns the untried job that goes before the older jobs now; null if none does.</summary>
    public int? FindOvertaker(int ledCount, MonoMs now)
    {
        if (!Jobs.HasUntried)
        {
            return null;
        }

        if (!queue.IsPull && !Window.HasRoomToOvertake(queue.WindowCount, now))
        {
            return ScoutTime() <= now ? NewestUntried.Id : null;
        }

        var isFirstBlocked = Jobs.Min.IsOfFailingLane && !HasRoomForFailingLane(ledCount);
        if (!Window.Overtaking.IsOn)
        {
            return isFirstBlocked ? Jobs.FirstUntried.Id : null;
        }

        isFirstBlocked |= !queue.IsPull && !Window.HasRoom(queue.WindowCount, now);
        return Window.Overtaking.HasTurn || Jobs.Count == 1 || isFirstBlocked ? NewestUntried.Id : null;
    }

    /// <summary>Returns whether a webhook is a retry in a lane, or the last request of its lane has failed.</summary>
    public bool IsLaneFailing(in PendingJob job, MonoMs now) =>
        job.IsInLane && !queue.IsPull && (job.AttemptCount > 0 || queue.FailingLanes.Contains(job.Key, now));

    /// <summary>Returns for how long a job must leave the queue because of its lane, in ms; 0 if it may stay.</summary>
    public long LaneWaitMsOf(in PendingJob job, MonoMs now)
    {
        if (job.AttemptCount > 0)
        {
            Window.Lanes.OnRetryDue(job.Key, now);
        }

        if (Window.Lanes.WaitMsOf(job.Key, now) is > 0 and var waitMs)
        {
            // A change of the route ends the delay, so it is checked again soon.
            return Math.Min(waitMs, options.BlockedRetryMs);
        }

        // If the lane has begun to fail since the job was queued, the job returns at once as a retry.
        return !job.IsOfFailingLane && IsLaneFailing(job, now) ? 1 : 0;
    }

    /// <summary>Returns whether a failing lane may make a claim. A held route is limited to its probes instead.
    /// </summary>
    /// <param name="ledCount">The vnodes that this node leads. They decide its part of the route's concurrency.</param>
    public bool HasRoomForFailingLane(int ledCount)
    {
        var part = queue.Concurrency > 0 ? (long)queue.Concurrency * ledCount / options.VNodeCount : int.MaxValue;
        var openMax = (int)Math.Min(part, options.ConnectionsPerRouteMax);
        return Window.IsHeld || queue.LaneRequests.HasRoomForFailing(Window.Size, openMax);
    }

    /// <summary>Returns whether all queued jobs wait for room in the part of the failing lanes.</summary>
    public bool WaitsForFailingLanes(int ledCount) =>
        Jobs.Count > 0 && !Jobs.HasUntried && Jobs.Min.IsOfFailingLane && !HasRoomForFailingLane(ledCount);

    /// <summary>Notes that a job begins, before its claim counts. Returns whether it is a scout.</summary>
    public bool Begin(in PendingJob job, bool isOvertaking, MonoMs now)
    {
        if (!job.IsInLane || job.IsOfFailingLane || queue.IsPull)
        {
            return false;
        }

        var isScout = isOvertaking && (Window.IsHeld || !Window.HasRoomToOvertake(queue.WindowCount, now));
        Window.Scouts.OnBegun(job.QueuedAt, isScout, now);
        return isScout;
    }

    /// <summary>Returns when a blocked route looks for a scout again, in ms; <see cref="long.MaxValue"/> for never.
    /// </summary>
    public long UntilNextScoutMs(MonoMs now)
    {
        if (ScoutTime() is { } at && at > now)
        {
            return at - now;
        }

        // The claims that fill the window may not have been written yet.
        var mayStall = IsNewestInLane && queue.ClaimCount > 0 && OldestRequestAt is null;
        return mayStall ? options.StallMs : long.MaxValue;
    }

    /// <summary>Returns whether an untried job could overtake now, but none is in memory.</summary>
    public bool LacksOvertaker(MonoMs now) =>
        Window.Overtaking.IsOn && !Jobs.HasUntried && Window.HasRoomToOvertake(queue.WindowCount, now);

    /// <summary>Returns the job that goes next unless another overtakes it. The queue must not be empty.</summary>
    /// <remarks>A job that has failed once by chance would otherwise wait until each failing job has had a probe. So
    /// every second probe with a retry takes the job with the fewest attempts.</remarks>
    public int FindFirst(MonoMs now)
    {
        var first = Jobs.Min;
        var isChoice = Window.IsHeld && Window.Overtaking is { IsOn: true, PrefersFewAttempts: true };
        return isChoice && first.AttemptCount > 0 && Window.HasRoom(queue.WindowCount, now)
            ? Jobs.FindLeastTried().Id
            : first.Id;
    }

    /// <summary>Returns how long a held route waits for the time of a probe, in ms. If it waits only for open probes to
    /// end, the result is <see cref="long.MaxValue"/>.</summary>
    public long UntilNextProbeMs(MonoMs now)
    {
        var oldestMs = Window.HeldForMs(now);
        var untriedMs = Window.Overtaking.IsOn && Jobs.HasUntried ? Window.HeldForUntriedMs(now) : 0;
        return Math.Min(oldestMs > 0 ? oldestMs : long.MaxValue, untriedMs > 0 ? untriedMs : long.MaxValue);
    }

    private MonoMs? ScoutTime()
    {
        var hasScout = IsNewestInLane && queue.ClaimCount < options.ConnectionsPerRouteMax;
        return hasScout ? Window.ScoutTimeFor(NewestUntried, OldestRequestAt) : null;
    }
}
