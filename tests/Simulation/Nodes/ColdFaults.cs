using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Flips bits in the cold files of running nodes and makes replicas diverge, where the group can afford to
/// lose a replica. Also lets steps of scrubs fail.</summary>
internal sealed class ColdFaults(SimRun run, IReadOnlyList<SimNode> nodes, ClusterDriver driver) : IEventTarget
{
    private const long EveryUs = 1_000_000;
    private const int FlipOneIn = 25;
    private const long FailureEveryUs = 30 * EveryUs;
    private static readonly Counter Erased = Counter.Reach("seconds of nodes after a complete erasure");
    private SplitMix64 _draws = new(run.World.Seed);
    private int _harmCount;

    /// <inheritdoc/>
    public int Address => -20;

    public static void Add(SimRun run, IReadOnlyList<SimNode> nodes, ClusterDriver driver)
    {
        if (ColdFiles.AreScrubbed(run.World.Seed) && run.Swarm.Routine == RoutineKind.None
            && run.Swarm.Faults.Count > 0)
        {
            run.World.Schedule(EveryUs, new ColdFaults(run, nodes, driver), 0);
        }
    }

    /// <inheritdoc/>
    public void OnEvent(in SimEvent simEvent)
    {
        var working = nodes.Where(IsWorking).ToList();
        working.ForEach(node => node.Cold.Age(node.Core!, EveryUs, driver.IsCalm));
        run.World.Count(Erased, working.Count(static node => node.Loop!.Passes.ErasureCount > 0));
        var isInTime = run.World.NowUs + ColdFiles.UnnoticedUsMax < run.Swarm.FaultsEndUs;
        if (isInTime && working.Count > 0 && _draws.Chance(1, FlipOneIn))
        {
            Harm(working[(int)_draws.Below(working.Count)]);
        }

        if (isInTime && run.World.NowUs % FailureEveryUs == EveryUs)
        {
            working.ForEach(static node => node.Cold.FailsNextStep = true);
        }

        run.World.Schedule(run.World.NowUs + EveryUs, this, 0);
    }

    private bool IsWorking(SimNode node) =>
        node is { Host.IsRunning: true, Host.DiskErrors.IsOn: false, Core.Replicas.Count: > 0 }
        && node.Host.CheckpointDisk.StalledUntilUs <= run.World.NowUs;

    private void Harm(SimNode node)
    {
        var replicas = node.Core!.Replicas;
        var replica = replicas[(int)_draws.Below(replicas.Count)];
        if (replica.IsDamaged || node.MayHaveLost(replica.Group) || !driver.CanLoseDisk(node.Host.Address))
        {
            return;
        }

        if (++_harmCount % 2 == 0)
        {
            node.Cold.Diverge(replica.Group, replica.Id);
        }
        else
        {
            node.Cold.FlipIn(replica.Group, replica.Id, (int)_draws.Below(int.MaxValue));
        }
    }
}
