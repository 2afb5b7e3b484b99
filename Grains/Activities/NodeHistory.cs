using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>One node's answer to a <see cref="HistoryQuery"/>.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.node-history")]
internal sealed record NodeHistory
{
    [Id(0)]
    public List<AttemptSeries.Step> Steps { get; init; } = [];

    [Id(1)]
    public List<PastAttempt> Attempts { get; init; } = [];

    /// <summary>All events that the node remembers, including those before the period.</summary>
    [Id(2)]
    public List<RouteEvent> Events { get; init; } = [];

    /// <summary>Whether attempts of the period may be missing, here or on a node that has left.</summary>
    [Id(3)]
    public bool HasLosses { get; init; }

    /// <summary>Combines the answers of all nodes. A node that did not respond is null.</summary>
    public static HistoryReply Merge(HistoryQuery query, NodeHistory?[] answers)
    {
        var (parts, fromMs) = (answers.OfType<NodeHistory>().ToList(), query.FirstStep * query.StepMs);
        var steps = parts.SelectMany(static part => part.Steps).ToLookup(static step => step.Number);
        return new HistoryReply
        {
            NowMs = query.NowMs,
            IsComplete = answers.Length > 0 && answers.All(static part => part is { HasLosses: false }),
            StepMs = query.StepMs,
            Points = [.. Enumerable.Range(query.FirstStep, query.StepCount)
                .Select(number => PointOf(number * query.StepMs, [.. steps[number]]))],
            Attempts = [.. AttemptsOf(parts).Where(attempt => attempt.AtMs >= fromMs)],
            Changes = [.. EventsOf(parts).Where(happened => happened.AtMs >= fromMs).Reverse()],
        };
    }

    private static HistoryPoint PointOf(long atMs, AttemptSeries.Step[] steps)
    {
        var point = new HistoryPoint(atMs, SucceededCount: 0, FailedCount: 0, Lateness: null);
        return steps.Aggregate(point, static (sum, step) => sum with
        {
            SucceededCount = sum.SucceededCount + step.Succeeded,
            FailedCount = sum.FailedCount + step.Failed,
            Lateness = AttemptSeries.Highest(sum.Lateness, step.Lateness),
            Duration = AttemptSeries.Highest(sum.Duration, step.Duration),
        });
    }

    /// <summary>Successes get only a few places, so that they cannot hide the last failures.</summary>
    private static IEnumerable<PastAttempt> AttemptsOf(List<NodeHistory> parts)
    {
        var all = parts.SelectMany(static part => part.Attempts).OrderBy(static one => one.AtMs).Reverse().ToList();
        return all.Where(static one => one.Error is null).Take(AttemptWeek.SuccessesMax)
            .Concat(all.Where(static one => one.Error is not null)).Take(HistoryReply.AttemptsMax)
            .OrderByDescending(static one => one.AtMs);
    }

    /// <summary>Returns the events, oldest first. All nodes see a change, and the earliest time counts. A route is held
    /// while any node holds it.</summary>
    private static IEnumerable<RouteEvent> EventsOf(List<NodeHistory> parts)
    {
        var (changes, holders) = (new HashSet<(long, RouteEventKind)>(), new HashSet<int>());
        var all = parts.SelectMany(static (part, node) => part.Events.Select(happened => (Event: happened, node)));
        foreach (var (happened, node) in all.OrderBy(static one => one.Event.AtMs))
        {
            var isNews = happened.Kind == RouteEventKind.Held ? holders.Add(node) && holders.Count == 1
                : happened.Kind == RouteEventKind.Released ? holders.Remove(node) && holders.Count == 0
                : changes.Add((happened.Version, happened.Kind));
            if (isNews)
            {
                yield return happened;
            }
        }
    }
}
