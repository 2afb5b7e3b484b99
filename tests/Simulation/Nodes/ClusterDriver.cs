using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>
/// Plays the operator: starts the nodes' keepers, changes the plan, and decides what the nemesis may break. It sees all
/// nodes at once; the keepers do not.
/// </summary>
public sealed partial class ClusterDriver : IEventTarget, IClusterUnderTest
{
    private const long EveryUs = 500_000;
    private const long UnheardUsMax = 1_500_000;
    private readonly SimRun _run;
    private readonly ClusterPlan _plan;
    private readonly IReadOnlyList<SimNode> _nodes;
    private readonly CommittedMembers _committed;
    private readonly KeeperChecker _checker;
    private readonly KeeperCalls _calls;
    private readonly SimOperator? _operator;
    private readonly Dictionary<SimNode, SimKeeper> _keepers = [];
    private readonly Dictionary<int, long> _unheardSince = [];

    /// <summary>Makes the driver and schedules its first round.</summary>
    public ClusterDriver(SimRun run, ClusterPlan plan, IReadOnlyList<SimNode> nodes)
    {
        _run = run;
        _plan = plan;
        _nodes = nodes;
        _committed = new CommittedMembers(run.World);
        _checker = new KeeperChecker(run.World, nodes, _committed);
        _calls = new KeeperCalls(run);
        _operator = run.Swarm.Routine == RoutineKind.None ? null : new SimOperator(run, plan, nodes, this, _committed);
        run.World.Schedule(EveryUs, this, 0);
    }

    /// <inheritdoc/>
    public int Address => -10;

    /// <inheritdoc/>
    public void OnEvent(in SimEvent simEvent)
    {
        foreach (var node in _nodes)
        {
            _committed.Observe(node);
            _checker.NoteConfirmed(node);
            WakeKeeper(node);
            GiveUpDisk(node);
            node.CheckEpochNoted();
            node.CheckRows();
            CheckQuorums(node);
            node.CheckClocks();
        }

        _operator?.ProbeStops();
        _run.World.Schedule(_run.World.NowUs + EveryUs, this, 0);
    }

    /// <summary>Returns the leader of a group that is in contact with a quorum; null if there is none.</summary>
    public SimNode? LeaderOf(GroupId group)
    {
        SimNode? found = null;
        foreach (var node in _nodes)
        {
            var raft = node.Core?.Engine.Find(group);
            if (raft is { Role: RaftRole.Leader } && raft.IsLeaderConfirmed(node.Host.Clock.Mono)
                && (found is null || raft.Term > found.Core!.Engine.Find(group)!.Term))
            {
                found = node;
            }
        }

        return found;
    }

    /// <summary>Checks that a leader without contact to a quorum steps down: clients and jobs wait for a new one.
    /// </summary>
    private void CheckQuorums(SimNode node)
    {
        if (node.Core is not { } core)
        {
            _unheardSince[node.Host.Address] = _run.World.NowUs;
            return;
        }

        var now = node.Host.Clock.Mono;
        var before = now - _run.Swarm.ElectionMaxMs - _run.Swarm.ElectionMinMs;
        var unheard = core.Engine.Groups.FirstOrDefault(raft =>
            raft.Role == RaftRole.Leader && !raft.HearsQuorum(now) && !raft.HearsQuorum(before));
        if (unheard is null)
        {
            _unheardSince[node.Host.Address] = _run.World.NowUs;
        }
        else if (_run.World.NowUs - _unheardSince.GetValueOrDefault(node.Host.Address) >= UnheardUsMax)
        {
            var text = $"node {node.Host.Address} leads group {unheard.Group} in term {unheard.Term} without a quorum";
            _run.World.Violate("check-quorum", text);
        }
    }

    /// <summary>Wipes a disk as an operator would after a refused start, if the other nodes have all data.</summary>
    private void GiveUpDisk(SimNode node)
    {
        var host = node.Host;
        var isComingBack = host.LogDisk.CanBringBack || host.CheckpointDisk.CanBringBack;
        if (node.HasRefused && host.State == HostState.Down && node.HasItsDisk && !isComingBack
            && CanLoseDisk(host.Address))
        {
            host.Wipe();
        }
    }

    /// <summary>Gives each process its own keeper, as in the product.</summary>
    private void WakeKeeper(SimNode node)
    {
        if (node.Core is null)
        {
            return;
        }

        if (!_keepers.TryGetValue(node, out var keeper) || keeper.Loop != node.Loop)
        {
            var checker = _run.Swarm.LosesMajority ? null : _checker;
            _keepers[node] = keeper = new SimKeeper(_run, node.Plan, node, _calls, checker);
        }

        keeper.Wake();
    }
}
