using Orleans.Concurrency;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Combines what the nodes remember of one database.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class ActivityGrain(
    ISystemGroup systemGroup, IVNodes vnodes, INodes nodes, Searches searches, TimeProvider time)
    : Grain, IActivityGrain
{
    /// <summary>The grain's key. A node without a silo sets it.</summary>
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
        var counting = RouteCounts.ReadAsync(searches, Database, time);
        var asked = await nodes.ReadActivityAsync(Database, AttemptHour.MinuteOf(nowMs));
        var parts = asked.OfType<NodeActivity>().ToList();
        var lateness = new TimeHistogram();
        parts.ForEach(part => lateness.Add(part.Lateness));
        return new ActivityReply
        {
            NowMs = nowMs,
            IsComplete = parts.Count == asked.Length && !parts.Exists(static part => part.HasLosses),
            Minutes = [.. MinutesOf(parts, AttemptHour.MinuteOf(nowMs))],
            Lateness = lateness.ToLateness(),
            ExpiredCount = parts.Sum(static part => part.ExpiredCount),
            Routes = [.. RoutesOf(parts, await counting, routes).Take(ActivityReply.RoutesMax)],
        };
    }

    public async Task<HistoryReply> GetHistoryAsync(HistoryRange range, string? route = null)
    {
        var error = NameRules.Check("db", Database) ?? (route is null ? null : NameRules.Check("route", route))
            ?? (Enum.IsDefined(range) ? null : InvalidField.Because("range", "must be hour, day or week"));
        if (error is not null || await systemGroup.RoutesAsync() is not { } routes)
        {
            return new HistoryReply { Error = error ?? Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        if (route is not null && !routes.TryGet(RouteKey.Of(Database, route), out _))
        {
            return new HistoryReply { Error = Replies.NoRoute(Database, route) };
        }

        var query = new HistoryQuery(Database, route, range, time.GetUtcNow().ToUnixTimeMilliseconds());
        return NodeHistory.Merge(query, await nodes.ReadHistoryAsync(query));
    }

    public async Task<EventPage> ReadAsync(JobSelector selector, string? cursor = null)
    {
        var error = NameRules.Check("db", Database) ?? SearchRules.CheckForEvents(selector)
            ?? (vnodes.Count == 0 ? Replies.ErrorOf(ErrorCode.Unavailable) : null);
        if (error is not null || (cursor is null ? [] : EventCursor.Decode(cursor, vnodes.Count)) is not { } positions)
        {
            return new EventPage { Error = error ?? PageRules.BadCursor };
        }

        return await new EventReader(nodes.ReadChangesAsync, vnodes.Count)
            .ReadAsync(new ChangeQuery { Database = Database, Selector = selector, Positions = positions });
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
            Lateness = sum.Lateness.ToLateness(),
            Duration = sum.Durations?.ToDuration(),
        };
    }

    private static RouteActivity WithWorkers(RouteActivity route, List<NodeActivity> parts)
    {
        var names = parts.SelectMany(part => part.Workers?.GetValueOrDefault(route.Id) ?? []).Distinct()
            .Order(StringComparer.Ordinal).Take(WorkerRoster.NamesMax).ToList();
        var busy = parts.SelectMany(part => part.BusyWorkers?.GetValueOrDefault(route.Id) ?? []);
        return route with { Workers = [.. names], BusyWorkers = [.. names.Intersect(busy)] };
    }

    /// <summary>Lists the existing routes that have attempts or jobs, and the first idle ones.</summary>
    private IEnumerable<RouteActivity> RoutesOf(List<NodeActivity> parts, RouteCounts counts, RouteTable routes)
    {
        var held = parts.SelectMany(static part => part.Held).ToHashSet();
        var first = routes.ListFrom(RouteKey.Of(Database, RoutesGrain.FirstId), ActivityReply.RoutesMax)
            .Where(route => route.Key.Database == Database).Select(static route => route.Key.Id);
        return parts.SelectMany(static part => part.Routes.Keys).Union(held).Union(counts.Routes)
            .Where(id => routes.TryGet(RouteKey.Of(Database, id), out _)).Union(first)
            .Select(id => ActivityOf(id, parts, held.Contains(id)) with { States = counts.Of(id) })
            .Select(activity => routes.TryGet(RouteKey.Of(Database, activity.Id), out var route) && route.IsPull
                ? WithWorkers(activity, parts)
                : activity)
            .OrderByDescending(static route =>
                (route.IsHeld, route.FailedCount, route.States?[JobStatus.Dead], route.SucceededCount))
            .ThenBy(static route => route.Id, StringComparer.Ordinal);
    }
}
