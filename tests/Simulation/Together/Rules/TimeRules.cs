using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>No attempt is early, and none waits without a reason that its user can see. So the failure of one job is
/// its own.</summary>
internal sealed class TimeRules(Shop shop, Dictionary<ShopLane, LaneRules> lanes)
{
    /// <summary>The longest wait without a reason. It includes a wrong clock, a lane's gap and a change of leaders.
    /// </summary>
    public const long SlackUs = 1_500_000;

    /// <summary>How long the free slots of a pull route can stay unused. See docs/develop/leases.md.</summary>
    private const long SlotsUs = 7_000_000;

    /// <summary>The largest fall of the clock that does not count as a step. See ADR 0055.</summary>
    private const long StepToleranceMs = 5_000;

    private const long ClockErrorMs = 15;
    private static readonly long HoldUs = 1_000L * new TriggerOptions().HoldMaxMs;
    private static readonly int FailuresToHold = new TriggerOptions().FailuresToHold;

    private readonly ILookup<string, Arrival> _arrivalsById = shop.Ledger.Arrivals.ToLookup(static each => each.Id);

    private Timeline Timeline => shop.Timeline;

    public void Check()
    {
        foreach (var promise in shop.Ledger.Promises)
        {
            var sinceUs = promise.Request.ToUs;
            foreach (var arrival in promise.Arrivals)
            {
                CheckAllowed(promise, arrival);
                CheckWait(promise, new Period(sinceUs, arrival.During.FromUs));
                sinceUs = Math.Max(sinceUs, arrival.During.ToUs);
            }

            CheckWait(promise, new Period(sinceUs, LastWaitEndUs(promise)));
        }

        CheckTimesOfSchedule();
    }

    /// <summary>A version whose attempt was cut short during a debounce goes on until its successor is due.</summary>
    private long LastWaitEndUs(Promise promise)
    {
        var endedUs = promise.EndedBy?.FromUs ?? Period.NeverUs;
        if (promise is { Successor: { } next, IsCancelled: false, Work.IsAtMostOnce: false }
            && promise.Attempts is [.., { IsFinal: false } last]
            && last.During.Contains(next.Request.FromUs) && last.During.Contains(next.Request.ToUs)
            && !Timeline.HasFault(last.During))
        {
            var dueUs = Timeline.After(next.Position.TriggerTimeMs).First().FromUs;
            endedUs = Math.Min(dueUs, next.EndedBy?.FromUs ?? Period.NeverUs);
        }

        var isOver = promise.Attempts is [.., var final] && (final.IsFinal || promise.Work.IsAtMostOnce);
        return isOver ? 0 : Math.Min(endedUs, promise.FinishedUs);
    }

    private void CheckAllowed(Promise promise, Arrival arrival)
    {
        var beginUs = arrival.During.FromUs;
        var isDue = Timeline.WallMsMaxAt(beginUs) + ClockErrorMs >= promise.Position.TriggerTimeMs;
        Rule.Early.Require(shop, isDue, () => $"{arrival} comes before the time of {promise}");

        // A job that was handed to a worker before is still on its way.
        var route = arrival.Route;
        var isStopped = route.ConfirmedPauses.Concat(ClosedTimes(route))
            .Any(stop => new Period(stop.FromUs + SlackUs, stop.ToUs - (1_000 * ClockErrorMs)).Contains(beginUs));
        Rule.Early.RequireInCalm(shop, arrival.During, !isStopped, () => $"{arrival} comes while {route} is stopped");
    }

    private void CheckWait(Promise promise, Period wait)
    {
        if (wait.FromUs >= wait.ToUs)
        {
            return;
        }

        var unexplained = Without([wait], NotDue(promise, wait));
        foreach (var (excuse, periods) in ExcusesOf(promise, wait).TakeWhile(_ => unexplained.Count > 0))
        {
            unexplained = Without(unexplained, periods);
            if (unexplained.Count == 0)
            {
                shop.World.Count(excuse);
                return;
            }
        }

        Rule.Late.Require(shop, unexplained.Count == 0, () => $"{promise} waits at {unexplained[0]} for no reason");
    }

    /// <summary>Returns the parts of the waits that are too long, even without the given periods.</summary>
    private static List<Period> Without(List<Period> waits, IEnumerable<Period> periods)
    {
        var all = periods.ToList();
        return [.. waits.SelectMany(wait => wait.Except(all)).Where(static part => part.ToUs - part.FromUs > SlackUs)];
    }

    /// <summary>Returns the times before the job's trigger time, in its backoffs and after its expiry.</summary>
    private IEnumerable<Period> NotDue(Promise promise, Period wait)
    {
        var earlier = _arrivalsById[promise.Id].Where(each => each.During.FromUs < wait.ToUs).ToList();
        var backoffEndsMs = earlier.Where(static each => !each.IsFinal)
            .Select(each => Timeline.WallMsMaxAt(each.During.ToUs) + ShopRoute.BackoffMsMax);

        // A redrive makes a job due at the time of the request.
        var redrivenMs = promise.AttemptsBefore > 0 ? Timeline.WallMsMaxAt(promise.Request.ToUs) : 0;
        var dueMs = backoffEndsMs.Append(promise.Position.TriggerTimeMs).Append(redrivenMs).Max();
        var expiresMs = promise.Position.TriggerTimeMs + promise.Work.Spec.ExpireAfterMs;
        return Timeline.Before(dueMs)
            .Concat(earlier.Select(static each => each.During))
            .Concat(promise.Finished?.State == JobStatus.Expired ? Timeline.After(expiresMs ?? 0) : [])
            .Concat(promise.Request.FromUs == 0 ? shop.Schedule.Idle : []);
    }

    private IEnumerable<(Counter Excuse, IEnumerable<Period> Periods)> ExcusesOf(Promise promise, Period wait)
    {
        var route = promise.Work.Route;
        yield return (Excuses.StoppedRoute, route.Pauses.Concat(ClosedTimes(route)));
        if (promise.Work.Lane is { } lane && lanes[lane].MayLackPlace(promise, wait))
        {
            yield return (Excuses.InLane, lanes[lane].Blocks(promise, wait));
            yield return (Excuses.SmallStep, UntilGapBeginsAgain(promise, wait));
        }

        var others = shop.Ledger.Arrivals.FindAll(each => each.Route == route && each.Id != promise.Id);
        if (route.IsLimited)
        {
            yield return (Excuses.RouteLimit, others.Select(static each => each.During));
        }

        yield return (Excuses.LateInFault, Timeline.Faults);
        if (route is { IsPull: true, Spec.Concurrency: not null })
        {
            var changes = Timeline.LeaderChanges;
            yield return (Excuses.UnusedSlots, changes.Select(static each => each with { ToUs = each.ToUs + SlotsUs }));
        }

        if (!route.IsPull)
        {
            yield return (Excuses.HeldRoute, HoldsOf(promise, wait, others.FindAll(static each => each.IsFailure)));
        }
    }

    /// <summary>After a step back, a gap is shortened when the clock reaches the job's trigger time. If the gap began
    /// within the tolerance after that time, it stays as it is.</summary>
    private IEnumerable<Period> UntilGapBeginsAgain(Promise promise, Period wait) =>
        from arrival in shop.Ledger.Arrivals
        where promise.Work.Spec.Lane?.GapMs > 0 && arrival.During.ToUs < wait.ToUs
            && shop.Ledger.Current.GetValueOrDefault(arrival.Id)?.Work.Lane == promise.Work.Lane
        let beganMs = Timeline.WallMsMaxAt(arrival.During.ToUs)
        where beganMs - promise.Position.TriggerTimeMs <= StepToleranceMs
        from period in Timeline.Before(beganMs)
        where period.FromUs > arrival.During.ToUs
        select period;

    /// <summary>A recipient that seems to be down gets only probes. A job that has failed may wait for the next one.
    /// A job that has never failed waits only for other such jobs.</summary>
    private IEnumerable<Period> HoldsOf(Promise promise, Period wait, List<Arrival> failures)
    {
        var own = _arrivalsById[promise.Id].Where(each => each.IsFailure && each.During.FromUs < wait.ToUs).ToList();
        if (own.Count == 0)
        {
            return failures.Where(static each => each.Number == 1).Select(static each => each.During);
        }

        var held = own.FindAll(MayLeaveRouteHeld);
        return failures.Concat(held)
            .Select(static each => each.During with { ToUs = each.During.ToUs + HoldUs })
            .Concat(held.SelectMany(UntilHoldEndsAgain));
    }

    /// <summary>The hold is part of the job's due time, so a step back prolongs it as it does a backoff.</summary>
    private IEnumerable<Period> UntilHoldEndsAgain(Arrival failure) => Timeline
        .Before(Timeline.WallMsMaxAt(failure.During.ToUs) + (HoldUs / 1_000))
        .Where(period => period.FromUs > failure.During.ToUs);

    /// <summary>Returns whether the route may be on hold after a failure. A hold lasts until a later job from the same
    /// node succeeds, so it can delay a retry long after the other jobs have failed.</summary>
    private bool MayLeaveRouteHeld(Arrival failure)
    {
        var earlier = shop.Ledger.Arrivals.FindAll(each => each.Route == failure.Route
            && each.Sender == failure.Sender && each.During.ToUs <= failure.During.ToUs);
        var acceptedUs = earlier.FindLast(static each => each.Outcome == WorkOutcome.Done)?.During.FromUs ?? 0;
        var failed = earlier.Where(each => each.IsFailure && each.During.ToUs >= acceptedUs);
        return failed.DistinctBy(static each => each.Id).Count() >= FailuresToHold;
    }

    private IEnumerable<Period> ClosedTimes(ShopRoute route) =>
        route.Spec.Hours is null ? [] : Timeline.When(route.Closed.FromMs, route.Closed.ToMs);

    /// <summary>Without a rule for overlaps, each time that the clocks reach in calm has a job.</summary>
    private void CheckTimesOfSchedule()
    {
        var schedule = shop.Schedule;
        if (schedule.Spec.Overlap != ScheduleOverlap.Allow)
        {
            return;
        }

        var everyMs = schedule.Spec.Timing.EveryMs!.Value;
        var created = shop.Listed.Select(static job => job.NominalTimeMs).ToHashSet();
        for (var timeMs = SimClock.EpochMs; timeMs < Timeline.WallMs; timeMs += everyMs)
        {
            // After a step back, a time lies ahead again, and a pause withdraws its job.
            var first = Around(Timeline.After(timeMs).First());
            var passes = Timeline.When(timeMs, timeMs).Select(Around).Prepend(first);
            if (!passes.Any(pass => schedule.Idle.Exists(pass.Overlaps)))
            {
                Rule.Lost.RequireInCalm(shop, first, created.Contains(timeMs), () => $"the time {timeMs} has no job");
            }
        }

        Period Around(Period pass) => new(pass.FromUs - (1_000 * everyMs), pass.FromUs + SlackUs);
    }
}
