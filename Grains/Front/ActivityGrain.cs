using Orleans.Concurrency;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Combines what the nodes remember of one database.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class ActivityGrain(ISystemGroup systemGroup, INodes nodes, TimeProvider time) : Grain, IActivityGrain
{
    /// <summary>The grain's key. The test server sets it, because it runs grains without Orleans.</summary>
    public string Database { get => field ??= this.GetPrimaryKeyString(); init; }

    public async Task<ActivityReply> GetAsync()
    {
        if (NameRules.Check("db", Database) is { } error)
        {
            return new ActivityReply { Error = error };
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return new ActivityReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var asked = await nodes.ReadActivityAsync(Database, AttemptHour.MinuteOf(nowMs));
        var parts = asked.OfType<NodeActivity>().ToList();
        var lateness = new LatenessHistogram();
        parts.ForEach(part => lateness.Add(part.Lateness));
        return new ActivityReply
        {
            NowMs = nowMs,
            IsComplete = parts.Count == asked.Length,
            Minutes = [.. MinutesOf(parts, AttemptHour.MinuteOf(nowMs))],
            Lateness = lateness.Summarize(),
            Routes = [.. RoutesOf(parts, routes).Take(ActivityReply.RoutesMax)],
        };
    }

    private static IEnumerable<ActivityMinute> MinutesOf(List<NodeActivity> parts, int lastMinute) =>
        Enumerable.Range(0, AttemptHour.Minutes).Select(i => new ActivityMinute(
            (lastMinute - AttemptHour.Minutes + 1 + i) * TimeSpan.MillisecondsPerMinute,
            parts.Sum(part => (long)part.SucceededCounts[i]),
            parts.Sum(part => (long)part.FailedCounts[i])));

    private static RouteActivity ActivityOf(string id, List<NodeActivity> parts, bool isHeld)
    {
        var sum = new AttemptSum();
        foreach (var own in parts.Select(part => part.Routes.GetValueOrDefault(id)).OfType<AttemptSum>())
        {
            sum.Add(own);
        }

        return new RouteActivity
        {
            Id = id,
            SucceededCount = sum.SucceededCount,
            FailedCount = sum.FailedCount,
            IsHeld = isHeld,
            LastError = sum.LastError,
            Lateness = sum.Lateness.Summarize(),
        };
    }

    /// <summary>Lists the existing routes that had attempts, and the first idle ones. Failing routes come first.
    /// </summary>
    private IEnumerable<RouteActivity> RoutesOf(List<NodeActivity> parts, RouteTable routes)
    {
        var held = parts.SelectMany(static part => part.Held).ToHashSet();
        var first = routes.ListFrom(RouteKey.Of(Database, RoutesGrain.FirstId), ActivityReply.RoutesMax)
            .Where(route => route.Key.Database == Database).Select(static route => route.Key.Id);
        return parts.SelectMany(static part => part.Routes.Keys).Union(held)
            .Where(id => routes.TryGet(RouteKey.Of(Database, id), out _)).Union(first)
            .Select(id => ActivityOf(id, parts, held.Contains(id)))
            .OrderByDescending(static route => (route.IsHeld, route.FailedCount, route.SucceededCount))
            .ThenBy(static route => route.Id, StringComparer.Ordinal);
    }
}
