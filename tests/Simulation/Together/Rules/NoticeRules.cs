using System.Text.Json.Nodes;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Simulation.Together;

/// <summary>Notifications and alerts say what they are, are true, and arrive.</summary>
internal sealed class NoticeRules(Shop shop)
{
    private readonly HashSet<(string Id, long Version)> _notified = [];
    private readonly HashSet<long> _alertedMs = [];

    public void Check()
    {
        foreach (var arrival in shop.Ledger.Arrivals.Where(each => each.IsNotice || each.Route == shop.Notices))
        {
            CheckMessage(arrival);
        }

        foreach (var promise in shop.Ledger.Promises.Where(NeedsNotification))
        {
            var isNotified = _notified.Contains((promise.Id, promise.Version));
            Rule.Notice.Require(shop, isNotified, () => $"{promise} is {promise.Finished!.State} without a word");
        }

        foreach (var sinceMs in shop.Schedule.OverdueSinceMs)
        {
            Rule.Alert.Require(shop, _alertedMs.Contains(sinceMs), () => $"no alert says 'overdue since {sinceMs}'");
        }
    }

    private static bool NeedsNotification(Promise promise) =>
        promise is { IsGivenUp: false, Finished.State: JobStatus.Dead or JobStatus.Unknown }
        && promise.Work.Has(JobOption.OnDead);

    private void CheckMessage(Arrival arrival)
    {
        var meta = JsonNode.Parse(arrival.Meta) as JsonObject ?? [];
        var state = (string?)meta["state"];
        var subject = meta.ContainsKey("schedule") ? "schedule" : "job";
        var isMarked = arrival.IsNotice && (string?)meta["type"] == $"timemachine.{subject}.{state}";
        Rule.Notice.Require(
            shop, isMarked && arrival.Route == shop.Notices, () => $"{arrival} by {arrival.Route} says {arrival.Meta}");
        if (state == "overdue")
        {
            CheckAlert(arrival, (long)meta["nominal_time"]!, (long)meta["overdue_since"]!);
        }
        else if (state is "dead" or "unknown")
        {
            CheckNotification(arrival, (string)meta["id"]!, (long)meta["version"]!);
        }
    }

    private void CheckNotification(Arrival arrival, string id, long version)
    {
        var mayBeDead = shop.Ledger.Of(id).Exists(promise => promise.Version == version
            && promise.Work.Has(JobOption.OnDead)
            && (promise.Work.IsAtMostOnce || promise.Attempts.Exists(static each => each.Outcome == WorkOutcome.Dead)));
        Rule.Notice.Require(shop, mayBeDead, () => $"{arrival} says {arrival.Meta}, but that job has not failed");
        _notified.Add((id, version));
    }

    /// <summary>Only the time in which the schedule's route is open counts towards an alert.</summary>
    private void CheckAlert(Arrival arrival, long nominalMs, long sinceMs)
    {
        // The time counts from when the job is due, and a client may have run it early.
        var suffix = $"@{DateTimeOffset.FromUnixTimeMilliseconds(nominalMs):s}Z";
        var dueMs = shop.Ledger.Promises.Where(promise => promise.Id.EndsWith(suffix, StringComparison.Ordinal))
            .Select(static promise => promise.Position.TriggerTimeMs).Append(nominalMs).Min();
        var (closesMs, opensMs) = shop.Schedule.Work.Route.Closed;
        var closedMs = Math.Max(0, Math.Min(sinceMs, opensMs) - Math.Max(dueMs, closesMs));
        var openMs = sinceMs - dueMs - closedMs;
        var hasWaited = openMs + shop.Timeline.SteppedMs >= shop.Schedule.Spec.Alert?.AfterMs;
        Rule.Alert.Require(shop, hasWaited, () => $"{arrival} comes after {openMs} ms of open time");
        _alertedMs.Add(sinceMs);
    }
}
