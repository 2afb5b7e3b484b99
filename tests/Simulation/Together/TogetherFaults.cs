using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Together;

/// <summary>Injects one fault at a time, as far as the kind of the run allows. In half of the runs, one clock is always
/// wrong.</summary>
internal sealed class TogetherFaults(FrontCluster cluster, Timeline timeline, IEnumerable<ShopRoute> routes)
{
    /// <summary>The largest error of a clock. The manual allows it.</summary>
    private const long SkewMsMax = 400;

    private Draws Draws => cluster.Draws;

    public async Task RunAsync(long untilUs)
    {
        if (Draws.Chance(1, 2))
        {
            Draws.Pick(cluster.Nodes).Host.Clock.Step(1_000 * SkewMsMax * (Draws.Chance(2, 3) ? -1 : 1));
        }

        var faults = FaultsOfKind();
        await cluster.PauseAsync(3_000, 20_000);
        while (faults.Length > 0 && cluster.World.NowUs < untilUs)
        {
            await Draws.Pick(faults)();
            await cluster.PauseAsync(11_000, 24_000);
        }
    }

    private static bool IsReady(SimNode node) => node.Core is not null && OwnReadiness.ReasonOf(node.Loop!) is "";

    private Func<Task>[] FaultsOfKind()
    {
        // After leaders have moved, the free slots of a pull route can stay unused. See docs/develop/leases.md.
        var hasSlots = routes.Any(static route => route is { IsPull: true, Spec.Concurrency: not null });
        return timeline.Kind switch
        {
            TogetherKind.Faulty =>
                [CrashAsync, CrashAsync, FreezeAsync, HandOverAsync, StepClocksAsync, StepClocksAsync],
            TogetherKind.Punctual when hasSlots => [],
            _ => [HandOverAsync],
        };
    }

    private async Task CrashAsync()
    {
        var node = Draws.Pick(cluster.Nodes);
        timeline.LoseNode();
        node.Host.Crash(Draws.Chance(1, 2) ? CrashKind.ProcessKill : CrashKind.DropAll);
        await RecoverAsync(node);
    }

    private async Task FreezeAsync()
    {
        var node = Draws.Pick(cluster.Nodes);
        timeline.LoseNode();
        node.Host.Freeze();
        await cluster.PauseAsync(200, 4_000);
        node.Host.Thaw(timerFirst: Draws.Chance(1, 2));
        await RecoverAsync(node);
    }

    /// <summary>A planned change of leaders is no fault.</summary>
    private Task HandOverAsync()
    {
        var node = Draws.Pick(cluster.Nodes);
        var target = Draws.Pick(cluster.Nodes.FindAll(other => other != node));
        foreach (var raft in target.Core!.Engine.Groups.ToList())
        {
            node.BeginTransfer(raft.Group, raft.Self);
        }

        return Task.CompletedTask;
    }

    private async Task StepClocksAsync()
    {
        while (timeline.ClockHoldCount > 0)
        {
            await cluster.PauseAsync(10, 10);
        }

        var byMs = Draws.Between(1_000, 40_000) * (Draws.Chance(2, 3) ? -1 : 1);
        cluster.World.Trace($"all clocks step by {byMs} ms");
        timeline.StepClocks(byMs);
        cluster.World.CommonClock.Step(1_000 * byMs);
        cluster.Nodes.ForEach(node => node.Host.Clock.StepBase(1_000 * byMs));
    }

    private async Task RecoverAsync(SimNode node)
    {
        while (!IsReady(node))
        {
            await cluster.PauseAsync(100, 100);
        }

        cluster.World.Trace($"node {node.Name} is ready again");
        timeline.RegainNode();
    }
}
