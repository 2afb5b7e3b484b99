using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>The unclaimed jobs in memory. A job waits in the timer wheel until shortly before it is due, and then in
/// its route's queue.</summary>
internal sealed class WaitingJobs(TriggerContext context, LedGroups groups, RouteQueues queues)
{
    /// <summary>Work that found the memory full is tried again after this time, in ms.</summary>
    public const int FullRetryMs = 50;

    /// <summary>The voters' clocks differ slightly, so only a step larger than this moves the wheel back.</summary>
    private const int StandBackMs = 50;

    /// <summary>The longest wait for a group's clock before a job is checked again, in ms.</summary>
    private const int ClockWaitMsMax = 500;

    private readonly PendingJobs _pending = new();
    private readonly TriggerWheel _wheel = new(default);
    private readonly List<int> _due = [];

    public int Count => _pending.Count;

    public int QueuedCount { get; private set; }

    public bool IsFull => Count >= Options.ArmedMax;

    /// <summary>Whether waiting jobs use so much memory that little is left for jobs that are due soon.</summary>
    public bool IsMemoryShort => QueuedCount > Options.QueuedMax || _pending.Count > Options.ArmedMax / 2;

    private TriggerOptions Options => context.Options;

    public ref PendingJob this[int id] => ref _pending[id];

    public bool TryFind(LedGroup group, JobKey key, out int id) => _pending.TryFind(group, key, out id);

    public bool IsBlocked(RouteKey route) => queues.Of(route).BlockedSince is not null;

    /// <summary>Returns whether a scanned job can be ignored, because this version or a newer one is already in memory,
    /// claimed or finished.</summary>
    public bool IsKnown(LedGroup group, in DueJob job)
    {
        if (group.Scans.IsGone(job.Key, job.Version))
        {
            return true;
        }

        if (group.ClaimsByKey.TryGetValue(job.Key, out var claim) && claim.Version >= job.Version)
        {
            return true;
        }

        return _pending.TryFind(group, job.Key, out var id) && _pending[id].Version >= job.Version;
    }

    /// <summary>Returns whether a job from a scan of the due index is new to the memory. If so, its outdated entry is
    /// removed, and the caller must add the job.</summary>
    public bool TryAdopt(LedGroup group, in DueJob job) =>
        !group.Scans.IsSpilled(job.Key, job.Version) && !IsKnown(group, job) && TrySupersede(group, job);

    /// <summary>Returns whether a job is in memory but neither in the wheel nor in a queue, which is a bug.</summary>
    public bool IsOverlooked(LedGroup group, in DueJob job, out int id) =>
        _pending.TryFind(group, job.Key, out id) && _pending[id].Version == job.Version
        && !_pending[id].IsQueued && !_wheel.IsArmed(id);

    /// <summary>Removes a job's outdated entry from memory, if there is one.</summary>
    /// <returns>False if the same job or a newer version is in memory.</returns>
    public bool TrySupersede(LedGroup group, in DueJob job)
    {
        if (!_pending.TryFind(group, job.Key, out var id))
        {
            return true;
        }

        ref var known = ref _pending[id];
        var isSame = known.Version == job.Version && known.Due == job.Due && known.Supersedes == CommandNumber.None;
        if (isSame || known.Version > job.Version)
        {
            return false;
        }

        Remove(id);
        return true;
    }

    public int Add(LedGroup group, in DueJob job, bool inBacklog)
    {
        var queue = queues.Of(job.Route);
        var id = _pending.Add(group, job, queue);
        queue.PendingCount++;
        _pending[id].InBacklog = inBacklog;
        _wheel.Arm(id, QueueTimeOf(job.Due));
        return id;
    }

    /// <summary>Adds a job whose claim has failed. It waits before the next claim, even if it is due.</summary>
    public void AddAgain(LedGroup group, in DueJob job, bool inBacklog)
    {
        var id = Add(group, job, inBacklog);
        if (QueueTimeOf(job.Due) <= group.Clock.Now + Options.ProposeAgainMs)
        {
            _wheel.ArmAfter(id, Options.ProposeAgainMs);
        }
    }

    public void Remove(int id)
    {
        Dequeue(id);
        _wheel.Cancel(id);
        if (_pending[id].RemovalPostedAt != default)
        {
            _pending[id].Queue.Leaving.Remove(_pending[id].RemovalPostedAt);
        }

        _pending[id].Queue.PendingCount--;
        _pending.Remove(id);
    }

    /// <summary>Removes a job if it waits to replace the given inherited claim.</summary>
    public void RemoveSuperseding(LedGroup group, JobKey key, CommandNumber claim)
    {
        if (TryFind(group, key, out var id) && _pending[id].Supersedes == claim)
        {
            Remove(id);
        }
    }

    public void RemoveAll(LedGroup group)
    {
        while (group.FirstPending != PendingJobs.None)
        {
            Remove(group.FirstPending);
        }
    }

    /// <summary>Removes the jobs beyond a shortened window. They are read from disk again later.</summary>
    public void EvictBeyond(int windowMs)
    {
        for (var id = 0; id < _pending.IdCount; id++)
        {
            ref var job = ref _pending[id];
            var isFar = job.Group is not null && job.Due > _wheel.Present + windowMs;
            if (isFar && !job.IsQueued && job.Supersedes == CommandNumber.None)
            {
                job.Group!.ReadAgain(job.Due, job.Key);
                Remove(id);
            }
        }
    }

    /// <summary>Advances the wheel to the most advanced due clock, never to the wall clock.</summary>
    /// <returns>The jobs whose timers have expired; valid until the next call.</returns>
    public List<int> TurnWheel()
    {
        _due.Clear();
        if (!groups.TryGetLatestTime(out var time))
        {
            return _due;
        }

        if (_wheel.Now - time > StandBackMs || _wheel.Now == default)
        {
            _wheel.MoveTo(time);
        }

        context.HasNews |= !_wheel.Advance(time, _due, Options.TurnJobsMax);
        return _due;
    }

    public MonoMs NextWheelTurn()
    {
        if (!_wheel.TryGetNext(out var next))
        {
            return MonoMs.Never;
        }

        return groups.TryGetLatestTime(out var time)
            ? context.Now + Math.Max(0, next - time)
            : context.Now + ClockView.RetryMs;
    }

    /// <summary>Handles a job's timer: the job enters its route's queue if its group's clock allows that.</summary>
    /// <returns>False if the job is already queued. The timer was then for its expiry.</returns>
    public bool TryAdvance(int id)
    {
        var waitMs = WaitMs(_pending[id]);
        if (waitMs > 0)
        {
            _wheel.ArmAfter(id, waitMs);
            return true;
        }

        if (_pending[id].IsQueued)
        {
            return false;
        }

        Enqueue(id);
        return true;
    }

    public void CheckExpiryLater(int id) => _wheel.ArmAfter(id, ClockView.RetryMs);

    /// <summary>Returns the time until the job may be claimed or must be checked again, in ms; 0 for now.</summary>
    /// <remarks>When all clocks step forward, the group that follows first moves the wheel. Timers of the other groups
    /// then expire early, and are armed again for the remaining time. Those groups follow a moment later, but the wheel
    /// does not jump again. Without <see cref="ClockWaitMsMax"/>, their jobs would be late by up to the whole step.
    /// </remarks>
    public long WaitMs(in PendingJob job)
    {
        if (!job.Group.Clock.IsValid)
        {
            return ClockView.RetryMs;
        }

        var untilDueMs = job.Due - Options.ClaimLeadMs - job.Group.Clock.Now;
        var retryMs = job.Group.RetryAt is { } until ? Math.Max(1, until - context.Now) : 0;
        return Math.Max(retryMs, Math.Min(untilDueMs, ClockWaitMsMax));
    }

    /// <summary>Moves a job from its queue back to the wheel.</summary>
    public void Postpone(int id, long delayMs)
    {
        Dequeue(id);
        _wheel.ArmAfter(id, delayMs);
    }

    /// <summary>Keeps a job out of its queue while the command that removes it passes through the log.</summary>
    public void AwaitRemoval(int id)
    {
        _pending[id].RemovalPostedAt = context.Now;
        _pending[id].Queue.Leaving.Add(1, context.Now);
        Postpone(id, RouteQueue.LeavingMs);
    }

    /// <summary>Returns how many more jobs may leave a route's queue. A shortage of memory raises the limit.</summary>
    public long RoomToLeave(RouteQueue queue, bool isUrgent = true) =>
        queues.Pace.RoomToLeave(queue, isUrgent || IsMemoryShort);

    /// <summary>Returns a claim step shortly before the due time. The jobs of one step share a log entry.</summary>
    private UnixMs QueueTimeOf(UnixMs due)
    {
        var stepMs = Options.ClaimStepMs;
        var earliest = due.Value - Options.ClaimLeadMs + stepMs - 1;
        return new UnixMs(earliest - (((earliest % stepMs) + stepMs) % stepMs));
    }

    private void Enqueue(int id)
    {
        ref var job = ref _pending[id];
        job.IsQueued = true;
        job.QueuedAt = context.Now;
        job.IsOfFailingLane = job.Queue.Choice.IsLaneFailing(job, context.Now);
        job.Rank = job.Queue.RankOf(job);
        job.Queue.Jobs.Add(QueuedJob.Of(job, id));
        QueuedCount++;
        if (job.ExpiresAt != default)
        {
            _wheel.Arm(id, job.ExpiresAt + 1);
        }

        queues.OnSupplied(job.Queue);
    }

    private void Dequeue(int id)
    {
        ref var job = ref _pending[id];
        if (job.IsQueued)
        {
            job.Queue.Jobs.Remove(QueuedJob.Of(job, id));
            job.IsQueued = false;
            QueuedCount--;
        }
    }
}
