using TimeMachine.Core.Budgets;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>A watch that waits until one of its routes has due jobs.</summary>
internal sealed record WorkerWatch(ulong Token, List<RoutePolls> Routes, List<RouteKey> Missing, MonoMs Deadline);

/// <summary>Counts, times and answers the watches that wait on a node.</summary>
/// <param name="routesMax">The most routes of all watches together.</param>
internal sealed class WaitingWatches(int routesMax)
{
    private readonly Dictionary<ulong, WorkerWatch> _byToken = [];
    private readonly SortedSet<(long DeadlineMs, ulong Token)> _deadlines = [];
    private readonly FairBudget<string> _budget = new();

    public MonoMs NextDeadline => _deadlines.Count > 0 ? new MonoMs(_deadlines.Min.DeadlineMs) : MonoMs.Never;

    public static void Answer(ulong token, WatchedRoutes routes, NodeOutput output) =>
        output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.None) { Body = routes }, default));

    public bool HasRoom(string database) => _budget.ShareOf(database, routesMax).HasRoom;

    public void Add(WorkerWatch watch)
    {
        _byToken.Add(watch.Token, watch);
        _deadlines.Add((watch.Deadline.Value, watch.Token));
        foreach (var route in watch.Routes)
        {
            route.Watches.Add(watch.Token);
            _budget.Add(route.Key.Database, 1);
        }
    }

    /// <summary>Ends the watches of a route if it has jobs that no poll takes.</summary>
    public void Wake(RoutePolls route, MonoMs now, NodeOutput output)
    {
        while (route.Watches.Count > 0 && route.HasSpareJobs(now))
        {
            var watch = _byToken[route.Watches.Min];
            var ready = watch.Routes.FindAll(one => one.HasSpareJobs(now));
            End(watch.Token, ready.ConvertAll(static one => one.Key), output);
        }
    }

    /// <summary>Ends a watch with the routes that are ready. Does nothing if it has ended already.</summary>
    public void End(ulong token, IReadOnlyList<RouteKey> ready, NodeOutput output)
    {
        if (!_byToken.Remove(token, out var watch))
        {
            return;
        }

        _deadlines.Remove((watch.Deadline.Value, token));
        foreach (var route in watch.Routes)
        {
            route.Watches.Remove(token);
            _budget.Add(route.Key.Database, -1);
        }

        Answer(token, new WatchedRoutes(ready, watch.Missing), output);
    }

    /// <summary>Ends the watches whose deadline is not after a time.</summary>
    public void EndThrough(MonoMs time, NodeOutput output)
    {
        while (_deadlines.Count > 0 && _deadlines.Min.DeadlineMs <= time.Value)
        {
            End(_deadlines.Min.Token, ready: [], output);
        }
    }
}
