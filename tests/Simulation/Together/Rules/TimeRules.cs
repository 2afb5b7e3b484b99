using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>No attempt is early. Once nothing disturbs the cluster, no job waits without a reason that its user can
/// see.</summary>
internal sealed class TimeRules(Shop shop, Dictionary<ShopLane, LaneRules> lanes)
{
    /// <summary>The longest wait without a reason. It includes a wrong clock, a lane's gap and a change of leaders.
    /// </summary>
    public const long SlackUs = 1_500_000;

    /// <summary>How long a fault, a failed webhook or a move of leaders may delay jobs after it has ended.</summary>
    private const long SettleUs = 10_000_000;

    private const long ClockErrorMs = 15;

    private readonly long _calmUs = CalmUsOf(shop);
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

    /// <summary>Returns the time from which jobs must be punctual.</summary>
    private static long CalmUsOf(Shop shop)
    {
        if (shop.Timeline.Kind == TogetherKind.Punctual)
        {
            return 0;
        }

        var failures = shop.Ledger.Arrivals.Where(static each => each is { IsFailure: true, Route.IsPull: false });
        var endsUs = failures.Select(static each => each.During.ToUs);
        return endsUs.Append(shop.Timeline.FaultsOverUs).Append(TogetherScript.BusyUs).Max() + SettleUs;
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
        string Story() => $"{arrival} comes while {route} is stopped";
        Rule.Early.RequireBetweenFaults(shop, arrival.During, !isStopped, Story);
    }

    private void CheckWait(Promise promise, Period wait)
    {
        var inCalm = wait with { FromUs = Math.Max(wait.FromUs, _calmUs) };
        if (inCalm.FromUs >= inCalm.ToUs)
        {
            return;
        }

        var unexplained = Without([inCalm], NotDue(promise, wait));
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

        // No client can read the end of a version that has a successor.
        var mayExpire = promise.Finished?.State == JobStatus.Expired || promise.Successor is not null;
        return Timeline.Before(dueMs)
            .Concat(earlier.Select(static each => each.During))
            .Concat(mayExpire && expiresMs is { } endMs ? Timeline.After(endMs) : [])
            .Concat(promise.Request.FromUs == 0 ? shop.Schedule.Idle : []);
    }

    private IEnumerable<(Counter Excuse, IEnumerable<Period> Periods)> ExcusesOf(Promise promise, Period wait)
    {
        var route = promise.Work.Route;
        yield return (Excuses.StoppedRoute, route.Pauses.Concat(ClosedTimes(route)));
        if (promise.Work.Lane is { } lane && lanes[lane].MayLackPlace(promise, wait))
        {
            yield return (Excuses.InLane, lanes[lane].Blocks(promise, wait));
        }

        if (route.IsLimited)
        {
            var others = shop.Ledger.Arrivals.Where(each => each.Route == route && each.Id != promise.Id);
            yield return (Excuses.RouteLimit, others.Select(static each => each.During));
        }
    }

    private IEnumerable<Period> ClosedTimes(ShopRoute route) =>
        route.Spec.Hours is null ? [] : Timeline.When(route.Closed.FromMs, route.Closed.ToMs);

    /// <summary>Without faults and without a rule for overlaps, each time of a schedule has a job.</summary>
    private void CheckTimesOfSchedule()
    {
        var schedule = shop.Schedule;
        if (Timeline.Kind == TogetherKind.Faulty || schedule.Spec.Overlap != ScheduleOverlap.Allow)
        {
            return;
        }

        var everyMs = schedule.Spec.Timing.EveryMs!.Value;
        var created = shop.Listed.Select(static job => job.NominalTimeMs).ToHashSet();
        for (var timeMs = SimClock.EpochMs; timeMs < Timeline.WallMs; timeMs += everyMs)
        {
            var atUs = 1_000 * (timeMs - SimClock.EpochMs);
            var around = new Period(atUs - (1_000 * everyMs), atUs + SlackUs);
            if (!schedule.Idle.Exists(around.Overlaps))
            {
                Rule.Lost.Require(shop, created.Contains(timeMs), () => $"the time {timeMs} has no job");
            }
        }
    }
}
