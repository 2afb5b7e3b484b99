using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Triggering.Claims;
using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Triggering;

/// <summary>Decides which due jobs are claimed now. A job is admitted if the node has a free connection, its route may
/// send, and its database has not used up its share. Databases are served in rotation, as are their routes.</summary>
internal sealed class Admission(
    TriggerContext context, TurnBuffer buffer, RouteQueues queues, DueJobs due, OpenClaims claims)
{
    /// <summary>How often a database's limit is read again, in ms.</summary>
    private const int LimitEveryMs = 1_000;

    /// <summary>While memory is short, one turn spills the queues of at most this many routes.</summary>
    private const int RelievedMax = 64;

    /// <summary>While memory is short, one turn looks at this many routes at most.</summary>
    private const int VisitedMax = 1_024;

    /// <summary>How often a route that has just begun to wait for a trial checks the reserve, in ms.</summary>
    private const int ReserveRetryMs = 50;

    /// <summary>The interval at which a paused or closed route moves jobs to its backlogs, in ms.</summary>
    private const int PausedSpillMs = 10;

    private int _claimsLeft;
    private int _nextToRelieve;
    private MonoMs _reserveRetryAt = MonoMs.Never;

    public MonoMs NextDeadline
    {
        get
        {
            var hasWork = queues.NextDeadline != MonoMs.Never || queues.Turns.Count > 0;
            var mustPoll = hasWork && !context.Gate.IsConfirmed(context.Now);
            return mustPoll ? context.Now + Options.SlotRetryMs : MonoMs.Min(queues.NextDeadline, _reserveRetryAt);
        }
    }

    private TriggerOptions Options => context.Options;

    /// <summary>Visits the databases with waiting routes in rotation, until nothing more can be claimed.</summary>
    public void AdmitAll()
    {
        _reserveRetryAt = MonoMs.Never;
        if (!context.Gate.IsConfirmed(context.Now))
        {
            return;
        }

        queues.UnblockDue();
        _claimsLeft = Options.TurnJobsMax;
        bool hasProgress;
        do
        {
            hasProgress = false;
            for (var left = queues.Turns.Count; left > 0; left--)
            {
                var database = queues.Turns.Dequeue();
                hasProgress |= TakeTurns(database);
                database.IsListed = database.HasTurns;
                if (database.IsListed)
                {
                    queues.Turns.Enqueue(database);
                }
            }
        }
        while (hasProgress && _claimsLeft > 0);

        context.HasNews |= hasProgress;
        RelieveMemory();
    }

    /// <summary>Ends a queued job at its expiry, even if its route is blocked.</summary>
    public void EndIfExpired(int id)
    {
        ref var job = ref due.Waiting[id];
        if (!job.IsExpired || !TryEnd(id, JobCommandKind.Expire))
        {
            due.Waiting.CheckExpiryLater(id);
        }
    }

    /// <summary>Gives a turn to the next route of each of a database's pools.</summary>
    /// <returns>False if no route waits for a pool that has room.</returns>
    private bool TakeTurns(DatabaseShare database)
    {
        ReadLimit(database);
        var hasProgress = false;
        for (var pool = ClaimPool.Trial; pool <= ClaimPool.Lease; pool++)
        {
            if (queues.Shares.NextOf(database, pool) is not { } queue)
            {
                continue;
            }

            hasProgress = true;
            queue.LeaveTurns();

            // While the route waited, its next claim may have come to belong to another pool, which is full.
            if (!queues.Shares.HasPoolRoom(queue) || AdmitSome(queue))
            {
                queues.Append(queue);
            }
        }

        if (queues.Shares.HasNewcomer(database))
        {
            _reserveRetryAt = context.Now + ReserveRetryMs;
        }

        return hasProgress;
    }

    /// <summary>Admits up to <see cref="TriggerOptions.RouteQuantum"/> jobs of a route.</summary>
    private bool AdmitSome(RouteQueue queue)
    {
        for (var turns = 0; turns < Options.RouteQuantum; turns++)
        {
            var overtaker = queue.Choice.FindOvertaker(context.LedCount, context.Now);
            if (overtaker is null && due.Backlogs.MustRead(queue))
            {
                ReadBacklogs(queue);
                return false;
            }

            if (queue.Jobs.Count == 0)
            {
                queue.IsActive = false;
                return false;
            }

            var id = overtaker ?? queue.Choice.FindFirst(context.Now);
            if (!TryAdmit(queue, id, isOvertaking: overtaker is not null))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Claims, postpones or ends the next job of a route.</summary>
    /// <returns>False if the job stays in the queue; the route is then blocked.</returns>
    private bool TryAdmit(RouteQueue queue, int id, bool isOvertaking)
    {
        ref var job = ref due.Waiting[id];
        var waitMs = due.Waiting.WaitMs(job);
        if (waitMs > 0)
        {
            due.Waiting.Postpone(id, waitMs);
            return true;
        }

        if (job.IsExpired)
        {
            return ContinueIf(TryEnd(id, JobCommandKind.Expire), queue);
        }

        if (queue.Choice.LaneWaitMsOf(job, context.Now) is > 0 and var laneMs)
        {
            due.Waiting.Postpone(id, laneMs);
            return true;
        }

        var reason = FindObstacle(queue, job.Group.Clock.Now, isOvertaking, out var route);
        if (reason == LateReason.None && job.IsOfFailingLane && !queue.Choice.HasRoomForFailingLane(context.LedCount))
        {
            reason = LateReason.RouteLimit;
        }

        var needsLease = reason == LateReason.None && route.IsPull && job.Supersedes == CommandNumber.None;
        if (needsLease && !queues.VNodeLeases.TryEnter(job.Group.Id, queue))
        {
            return ContinueIf(due.Backlogs.TrySetAside(id), queue);
        }

        if (reason == LateReason.None && !queues.Memory.HasRoom(queue, queues.Shares.PoolOf(queue), job.Bytes))
        {
            BlockForMemory(queue);
            return false;
        }

        var lateMs = job.Group.Clock.Now - job.Due;
        var notDueCount = due.Waiting.Count - due.Waiting.QueuedCount;
        if (reason == LateReason.None && queues.Pace.MustYield(queue, lateMs, notDueCount))
        {
            reason = LateReason.Herd;
        }

        if (reason == LateReason.None && context.Gate.TryReserve(route, context.Now, queue.Jobs.Count))
        {
            OnAdmitted(queue, isOvertaking);
            queues.Pace.OnAdmitted(queue, lateMs);
            claims.Propose(id, route, isOvertaking);
            return true;
        }

        if (reason == LateReason.RouteUnknown && IsRouteGone(queue, job))
        {
            queue.EndedAt[job.Group.Id] = context.Now;
            return ContinueIf(TryEnd(id, JobCommandKind.RouteGone), queue);
        }

        Block(queue, reason);
        return false;
    }

    /// <summary>The frequent probes of untried jobs leave a held route blocked, so its jobs still move to disk.
    /// </summary>
    private void OnAdmitted(RouteQueue queue, bool isOvertaking)
    {
        _claimsLeft--;
        if (!isOvertaking || !queue.Window.IsHeld)
        {
            queue.WaitsFor = LateReason.None;
            queue.BlockedSince = null;
        }
    }

    /// <summary>The jobs of a lane become due one after another, and must not each wait for the route again.</summary>
    private bool IsRouteGone(RouteQueue queue, in PendingJob job) =>
        context.Now - job.QueuedAt >= Options.RouteGoneMs
        || (queue.EndedAt.TryGetValue(job.Group.Id, out var endedAt) && job.QueuedAt - endedAt < Options.RouteGoneMs);

    /// <summary>Returns why a route cannot make another claim. Its permits are not checked here.</summary>
    private LateReason FindObstacle(RouteQueue queue, UnixMs time, bool isOvertaking, out Route route)
    {
        if (!context.Routes.TryGet(queue.Key, out route))
        {
            return LateReason.RouteUnknown;
        }

        queue.Adopt(route, context.Routes);
        if (route.IsPaused)
        {
            return LateReason.Paused;
        }

        if (Options.IsInspected && !route.IsPull)
        {
            return LateReason.Paused;
        }

        if (!CheckHours(queue, time))
        {
            return queue.Hours!.IsZoneKnown ? LateReason.Paused : LateReason.ZoneUnknown;
        }

        if (route.IsPull && queue.Grants.Count == 0)
        {
            return LateReason.NoWorker;
        }

        if (!route.IsPull && !isOvertaking && !queue.Window.HasRoom(queue.WindowCount, context.Now))
        {
            return queue.Window.IsHeld ? LateReason.Held : LateReason.RouteLimit;
        }

        return queues.Shares.HasRoom(queue) ? LateReason.None : LateReason.DatabaseShare;
    }

    /// <summary>Returns whether a route is open. At an opening, its workers are told about the waiting jobs.</summary>
    private bool CheckHours(RouteQueue queue, UnixMs time)
    {
        if (queue.Hours?.At(time) is { IsOpen: false } closed)
        {
            queue.OpensAt = context.Now + (closed.End - time);
            return false;
        }

        if (queue is { OpensAt: not null, IsPull: true })
        {
            queues.Supplied.Add(queue.Key);
        }

        queue.OpensAt = null;
        return true;
    }

    /// <summary>Blocks a route until one of its claims ends, the route changes, or a timer expires.
    /// <see cref="LateReason.None"/> means that the route waits for a permit.</summary>
    private void Block(RouteQueue queue, LateReason reason)
    {
        queue.WaitsFor = reason == LateReason.None ? LateReason.RouteLimit : reason;
        queue.BlockedSince ??= context.Now;
        var hasMore = due.Backlogs.Spill(queue);
        var retryMs = reason switch
        {
            LateReason.None => context.Gate.RetryAfterMs(queue.Key, context.Now),
            LateReason.Paused when queue.OpensAt is { } opensAt && opensAt > context.Now =>
                Math.Min(opensAt - context.Now, Options.BlockedRetryMs),
            LateReason.Herd => RecentCommands.CountedMs,
            LateReason.Held => Math.Min(queue.Choice.UntilNextProbeMs(context.Now), Options.BlockedRetryMs),
            _ => Options.BlockedRetryMs,
        };
        if (reason is LateReason.Held or LateReason.RouteLimit)
        {
            retryMs = Math.Min(retryMs, queue.Choice.UntilNextScoutMs(context.Now));
        }

        var spillMs = reason == LateReason.Paused ? PausedSpillMs : 1;
        queues.Block(queue, hasMore ? spillMs : retryMs);
    }

    /// <summary>The claims of other routes do not unblock a route when they end. So it checks again soon at first, and
    /// less often the longer it waits.</summary>
    private void BlockForMemory(RouteQueue queue)
    {
        queue.WaitsFor = LateReason.DatabaseShare;
        queue.BlockedSince ??= context.Now;
        var hasMore = due.Backlogs.Spill(queue);
        var waitedMs = context.Now - queue.BlockedSince.Value;
        var retryMs = Math.Min(Options.SlotRetryMs + (waitedMs / 4), Options.BlockedRetryMs);
        queues.Block(queue, hasMore ? 1 : retryMs);
    }

    private void ReadBacklogs(RouteQueue queue)
    {
        var reason = FindObstacle(queue, context.DueNow, queue.Choice.LacksOvertaker(context.Now), out var route);
        if (reason is not (LateReason.None or LateReason.RouteUnknown) || IsAwaitingPermit(route))
        {
            Block(queue, reason);
        }
        else
        {
            due.Backlogs.Read(queue);
        }
    }

    /// <summary>Requests a permit for a limited route, and returns whether the route has to wait for it.</summary>
    private bool IsAwaitingPermit(Route? route)
    {
        if (route is not { IsLimited: true })
        {
            return false;
        }

        context.Gate.Expect(route, context.Now);
        return !context.Gate.HasCapacity(route.Key, context.Now);
    }

    /// <summary>Blocks a route until the next turn, unless its first job has left the queue.</summary>
    private bool ContinueIf(bool hasLeft, RouteQueue queue)
    {
        if (!hasLeft)
        {
            queues.Block(queue, 1);
        }

        return hasLeft;
    }

    /// <summary>Proposes to end a job without an attempt. The job stays in memory until that is applied.</summary>
    /// <returns>False if the job must wait for a later turn.</returns>
    private bool TryEnd(int id, JobCommandKind kind)
    {
        if (buffer.MaintenanceLeft <= 0 || due.Waiting.RoomToLeave(due.Waiting[id].Queue) <= 0)
        {
            return false;
        }

        buffer.MaintenanceLeft--;
        ref var job = ref due.Waiting[id];
        if (job.Supersedes != CommandNumber.None)
        {
            claims.Inherited.End(job.Group, job.Supersedes, kind);
            due.Waiting.Remove(id);
            return true;
        }

        context.Counters.JobsExpired += kind == JobCommandKind.Expire ? 1 : 0;
        EndJob end = kind == JobCommandKind.Expire ? new ExpireJob() : new EndJobWithoutRoute();
        buffer.Post(job, end with { Time = job.Group.Clock.Now, Key = job.Key, Version = job.Version });
        due.Waiting.AwaitRemoval(id);
        return true;
    }

    private void ReadLimit(DatabaseShare database)
    {
        if (database.ReadAt is { } readAt && context.Now - readAt < LimitEveryMs)
        {
            return;
        }

        database.ReadAt = context.Now;
        database.ClaimsMax = context.Routes.Databases.Of(database.Name).ClaimsMax ?? int.MaxValue;
    }

    /// <summary>A database at its claim limit admits nothing. While memory is short, this method moves its
    /// queued jobs to backlogs.</summary>
    private void RelieveMemory()
    {
        if (!due.Waiting.IsMemoryShort || queues.Turns.Count == 0)
        {
            return;
        }

        var relievedLeft = RelievedMax;
        for (var left = Math.Min(queues.All.Count, VisitedMax); left > 0; left--)
        {
            if (relievedLeft == 0 || buffer.MaintenanceLeft <= 0)
            {
                return;
            }

            _nextToRelieve = (_nextToRelieve + 1) % queues.All.Count;
            if (queues.All[_nextToRelieve] is { IsActive: true, Jobs.Count: > 0 } queue)
            {
                relievedLeft--;
                queue.BlockedSince ??= context.Now;
                queue.WaitsFor = LateReason.DatabaseShare;
                due.Backlogs.Spill(queue);
            }
        }
    }
}
