using System.Text.Unicode;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Front;

/// <summary>Combines the nodes' reports about workers.</summary>
internal static class WorkerLists
{
    /// <param name="asked">One item for each node; null for a node that did not respond.</param>
    /// <param name="vnodeCount">The number of the cluster's vnodes.</param>
    /// <param name="exists">Returns whether the route with an id still exists.</param>
    /// <param name="nowMs">When the nodes were asked.</param>
    public static WorkerList Merge(WorkerReport?[] asked, int vnodeCount, Func<string, bool> exists, long nowMs)
    {
        var reports = asked.OfType<WorkerReport>().ToList();
        var contacts = reports.SelectMany(static report => report.Contacts).Where(contact => exists(contact.Route))
            .ToLookup(static contact => StoredNameOf(contact.Worker));
        var loads = reports.SelectMany(static report => report.Loads).ToLookup(static load => load.Worker);
        var names = contacts.Select(static group => group.Key).Union(loads.Select(static group => group.Key));
        var workers = names.Select(name => WorkerOf(name, [.. contacts[name]], [.. loads[name]], nowMs))
            .OrderByDescending(static worker => IsActive(worker) ? long.MaxValue : worker.LastContactMs)
            .ThenBy(static worker => worker.Name, StringComparer.Ordinal)
            .ToList();

        // During a change of its leader, a vnode is counted by no node, or by two.
        var isCounted = reports.Sum(static report => report.VNodeCount) == vnodeCount;
        var hasLosses = reports.Exists(static report => report.HasLosses)
            || workers.Count(IsActive) > WorkerList.WorkersMax;
        return new WorkerList
        {
            NowMs = nowMs,
            IsComplete = reports.Count == asked.Length && isCounted && !hasLosses,
            Workers = [.. workers.Take(WorkerList.WorkersMax)],
        };
    }

    private static bool IsActive(ListedWorker worker) =>
        worker.IsConnected || worker.Routes.Any(static route => route.RunningCount > 0);

    private static ListedWorker WorkerOf(string name, List<WorkerContact> contacts, List<WorkerLoad> loads, long nowMs)
    {
        var last = contacts.MinBy(static contact => contact.SilentMs);

        // A worker that keeps its name through a deployment may have served other routes before.
        var current = contacts.Where(contact => contact.SilentMs - last!.SilentMs < WorkerRoster.ConnectedMs);
        var counts = loads.ToLookup(static load => load.Route, static load => load.RunningCount);
        var ids = current.Select(static contact => contact.Route).Union(loads.Select(static load => load.Route));
        var busy = contacts.Where(static contact => contact.IsBusy).Select(static contact => contact.Route).ToHashSet();
        return new ListedWorker
        {
            Name = name,
            Version = last?.Version,
            Client = last?.Client,
            IsConnected = last?.SilentMs < WorkerRoster.ConnectedMs,
            LastContactMs = nowMs - last?.SilentMs,
            Routes = [.. ids.Order(StringComparer.Ordinal).Select(RouteOf)],
        };

        WorkerRoute RouteOf(string id) => new(id, counts[id].Sum()) { IsBusy = busy.Contains(id) };
    }

    /// <summary>Jobs keep only the start of a long name. The list must have the same name, so that they match.
    /// </summary>
    private static string StoredNameOf(string name)
    {
        Span<byte> bytes = stackalloc byte[AttemptDetails.NameBytesMax];
        Utf8.FromUtf16(name, bytes, out var charCount, out _);
        return name[..charCount];
    }
}
