using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Checkers;

namespace TimeMachine.Simulation.Together;

/// <summary>Accepted work is never dropped or doubled silently, and each response is true.</summary>
internal sealed class WorkRules(Shop shop)
{
    private Ledger Ledger => shop.Ledger;

    /// <summary>Also assigns each arrival to its promise, which the other rules rely on.</summary>
    public void Check()
    {
        foreach (var arrival in Ledger.Arrivals.Where(static each => !each.IsNotice).OrderBy(static each => each.Fence))
        {
            Assign(arrival);
        }

        foreach (var promise in Ledger.Promises)
        {
            CheckResponses(promise);
            CheckRepeats(promise);
            CheckEnd(promise);
        }
    }

    private void Assign(Arrival arrival)
    {
        var promise = Ledger.Of(arrival.Id).FindLast(each => each.Version == arrival.Version
            && each.AttemptsBefore < arrival.Number && each.Request.FromUs <= arrival.During.FromUs);
        Rule.Invented.Require(
            shop,
            promise?.Work.Meta == arrival.Meta && promise.Work.Route == arrival.Route,
            () => $"{arrival} has the meta {arrival.Meta} and the route {arrival.Route}, which no request gave it");
        promise?.Arrivals.Add(arrival);
        promise?.Attempts.AddRange(arrival.HasBegun ? [arrival] : []);
    }

    private void CheckResponses(Promise promise)
    {
        if (promise.AttemptLimit is not var (count, sinceUs))
        {
            return;
        }

        var stale = promise.Attempts.Find(attempt => attempt.Number > count && attempt.During.FromUs > sinceUs);
        string Story() => $"{stale} begins, but the response at {promise.EndedBy} has admitted {count} attempts";
        if (sinceUs == 0 || stale is null)
        {
            Rule.Stale.Require(shop, stale is null, Story);
        }
        else
        {
            // The count is that of a later version. An old attempt may have been on its way for long.
            Rule.Stale.RequireBetweenFaults(shop, stale.During, holds: false, Story);
        }
    }

    private void CheckRepeats(Promise promise)
    {
        foreach (var (first, second) in promise.Attempts.Zip(promise.Attempts.Skip(1)))
        {
            Rule.Doubled.Require(shop, !promise.Work.IsAtMostOnce, () => $"{second} is of an at-most-once job");
            var isRepeat = first.IsFinal || first.During.ToUs > second.During.FromUs;
            var open = first.During with { ToUs = first.During.ToUs + TimeRules.SlackUs };
            if (isRepeat && shop.Timeline.HasLostNode(open))
            {
                shop.World.Count(Excuses.DoubledWithNode);
                continue;
            }

            Rule.Doubled.Require(shop, !isRepeat, () => $"{second} follows {first}");
        }
    }

    /// <summary>Each promise ends by a later request, or in a state that has a cause.</summary>
    private void CheckEnd(Promise promise)
    {
        if (promise.Finished is not { State: var state } job)
        {
            Rule.Lost.Require(shop, promise.EndedBy is not null, () => $"{promise} never finishes");
            return;
        }

        var last = promise.Attempts.LastOrDefault();
        var isCutShort = promise.Work.IsAtMostOnce && last is { Outcome: not WorkOutcome.Done };
        var hasCause = state switch
        {
            JobStatus.Succeeded => promise.Attempts.Exists(static attempt => attempt.Outcome == WorkOutcome.Done),
            JobStatus.Dead => promise.IsGivenUp || last?.Outcome == WorkOutcome.Dead || isCutShort,
            JobStatus.Unknown => isCutShort,
            JobStatus.Cancelled => promise.IsCancelled,
            _ => job.FinishedAtMs >= job.TriggerTimeMs + promise.Work.Spec.ExpireAfterMs,
        };
        var isUnknown = state == JobStatus.Unknown && promise.Work.IsAtMostOnce;
        if (!hasCause && isUnknown && shop.Timeline.HasLostNode(new Period(promise.Request.FromUs, promise.OverUs)))
        {
            shop.World.Count(Excuses.LostWithNode);
            return;
        }

        Rule.Lost.Require(shop, hasCause, () => $"{promise} is {state} after {last?.ToString() ?? "no attempt"}");
    }
}
