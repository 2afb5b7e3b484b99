using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Front;

/// <summary>Two operators who drain different nodes at the same time. Each stops its node if the product allows it.
/// </summary>
internal sealed class DrainOperators(FrontCluster cluster)
{
    private const int ChecksMax = 40;
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(15);
    private static readonly Counter Stopped = Counter.Reach("drained nodes stopped");
    private static readonly Counter Raced = Counter.Reach("two nodes drained at once");
    private readonly List<SimNode> _drained = [];

    private readonly RoutineChecker _checker =
        new(cluster.World, cluster.Plan, cluster.Nodes, new CommittedMembers(cluster.World));

    private readonly SimDrains _drains = new(cluster.Run.Tasks, cluster.Plan, cluster.Nodes)
    {
        TravelAsync = () => cluster.PauseAsync(0, 30),
        IsLost = () => cluster.Draws.Chance(1, 30),
    };

    public async Task RunAsync()
    {
        await cluster.PauseAsync(10_000, 60_000);
        while (!cluster.AreFaultsOver)
        {
            var order = cluster.Nodes.OrderBy(_ => cluster.Draws.Next()).ToList();
            await Task.WhenAll(DrainAsync(order[0], afterMsMax: 0), DrainAsync(order[1], cluster.Draws.LongTail(150)));
            await cluster.PauseAsync(10_000, 60_000);
        }
    }

    private async Task DrainAsync(SimNode node, long afterMsMax)
    {
        await cluster.PauseAsync(0, afterMsMax);
        if (await _drains.Stops.DrainAsync(node.Name, DrainTime) is not null)
        {
            return;
        }

        _drained.Add(node);
        cluster.World.Count(Raced, _drained.Count - 1);
        if (await MayStopAsync(node))
        {
            await RestartAsync(node);
        }
        else
        {
            await _drains.Stops.DrainAsync(node.Name, TimeSpan.Zero);
        }

        _drained.Remove(node);
    }

    private async Task<bool> MayStopAsync(SimNode node)
    {
        for (var count = 0; count < ChecksMax; count++)
        {
            if (await _drains.Stops.CheckAsync(node.Name) is { IsDrained: true, MayStop: true, LeaderCount: 0 })
            {
                return true;
            }

            await cluster.PauseAsync(250, 250);
        }

        return false;
    }

    private async Task RestartAsync(SimNode node)
    {
        // The operator needs a moment, in which the other one may get a response too.
        await cluster.PauseAsync(0, 500);
        node.IsKeptDown = true;
        _checker.CheckLoss("unsafe-stop", [.. cluster.Nodes.Where(static each => each.IsKeptDown)]);
        cluster.World.Count(Stopped);
        node.Host.Crash(CrashKind.ProcessKill);
        await cluster.PauseAsync(1_000, 10_000);
        node.IsKeptDown = false;
    }
}
