using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The plan in the SQL database, and its copy on each node's disk. Nodes read and repair it at random times,
/// and <see cref="PlanRepair"/> decides. Members and secrets are not simulated.</summary>
internal sealed class SimSql : IEventTarget
{
    private const long EveryUs = 500_000;
    private static readonly Counter Repairs = Counter.Total("plans repaired");
    private readonly World _world;
    private readonly IReadOnlyList<SimNode> _nodes;
    private readonly Draws _draws;

    /// <summary>The changes that the database has acknowledged: membership by name, and generations.</summary>
    private readonly Dictionary<string, bool> _isIn = [];
    private int[] _generations = [];

    public SimSql(SimRun run, IReadOnlyList<SimNode> nodes)
    {
        (_world, _nodes, _draws) = (run.World, nodes, new Draws(run.Swarm.RoutineSeed, 4));
        Plan = new ClusterPlan(run);
        Commit(new PlanContent
        {
            VNodeCount = run.Swarm.VNodeCount,
            ReplicaTarget = run.Swarm.ReplicaCount,
            IsFormed = true,
            Nodes = Plan.Nodes.ConvertAll(id => new PlanNode(id.Value, nodes[id.Value - 1].Name, IsIn: true)),
        }.PlaceVNodes());
        foreach (var node in nodes)
        {
            node.Opening = () => Open(node);
        }

        _world.Schedule(EveryUs, this, 0);
    }

    public int Address => -14;

    /// <summary>The last plan that was written, as the operator and the client see it.</summary>
    public ClusterPlan Plan { get; }

    /// <summary>The plan in the database; null if that is empty.</summary>
    public PlanContent? Stored { get; set; }

    /// <summary>The copy on each node's disk. An empty disk has none.</summary>
    public Dictionary<SimNode, PlanContent> Copies { get; } = [];

    /// <summary>Whether all nodes use the stored plan, except those that are kept down.</summary>
    public bool IsAgreed => Copies.All(copy => copy.Key.IsKeptDown || ReferenceEquals(copy.Value, Stored));

    public void OnEvent(in SimEvent simEvent)
    {
        foreach (var node in _nodes.Where(node => node.Core is not null && !ReferenceEquals(Copies[node], Stored)))
        {
            if (_draws.Chance(1, 4))
            {
                Repair(Copies[node]);
            }
            else if (_draws.Chance(1, 2) && Accepts(node) && Stored!.Revision > Copies[node].Revision)
            {
                Adopt(node);
                NodeRecovery.RaiseGenerations(node.Loop!, Stored.Generations);
                node.Turn();
            }
        }

        _world.Schedule(_world.NowUs + EveryUs, this, 0);
    }

    /// <summary>Returns whether a node runs, and would use or change the stored plan.</summary>
    public bool Accepts(SimNode node) => node.Core is not null && PlanRepair.Covers(Stored, Copies[node]);

    /// <summary>Stores a change of the stored plan, which must never be lost from now on.</summary>
    public void Commit(PlanContent next)
    {
        foreach (var node in next.Nodes.Except(Stored?.Nodes ?? []))
        {
            _isIn[node.Name] = node.IsIn;
        }

        _generations = next.Generations == Stored?.Generations ? _generations : next.Generations;
        Write(next);
    }

    /// <summary>Checks that the stored plan has every acknowledged change.</summary>
    public void CheckComplete()
    {
        var hasNodes = Stored!.Nodes.Count == _isIn.Count && Stored.Nodes.All(node => _isIn[node.Name] == node.IsIn);
        if (!hasNodes || !_generations.SequenceEqual(Stored.Generations))
        {
            _world.Violate("plan-change-lost", $"revision {Stored.Revision} has the members "
                + $"{string.Join(' ', Stored.ListMembers())}, generations {string.Join(' ', Stored.Generations)}");
        }
    }

    /// <summary>A starting node writes its copy back, as if the operator had allowed it to rebuild an empty database.
    /// </summary>
    private void Open(SimNode node)
    {
        if (Copies.TryGetValue(node, out var copy))
        {
            Repair(copy);
        }
        else if (Stored!.Nodes.All(known => known.Name != node.Name))
        {
            Commit(Stored.AddNode(node.Name, isIn: true));
            Invariant.Require(Stored.Nodes[^1].Id == node.Host.Address);
        }

        Adopt(node);
    }

    private void Repair(PlanContent copy)
    {
        if (!PlanRepair.Covers(Stored, copy))
        {
            _world.Count(Repairs);
            Write(PlanRepair.Of(Stored, copy));
        }
    }

    private void Write(PlanContent next)
    {
        _world.Trace($"the plan has revision {next.Revision}, members {string.Join(' ', next.ListMembers())}");
        Plan.Adopt(Stored = next);
    }

    private void Adopt(SimNode node)
    {
        var next = Stored!;
        if (Copies.TryGetValue(node, out var copy) && (next.Revision < copy.Revision
            || next.Nodes.Count < copy.Nodes.Count
            || copy.Generations.Index().Any(old => old.Item > next.Generations.ElementAtOrDefault(old.Index))))
        {
            _world.Violate("plan-went-back", $"node {node.Host.Address} adopts revision {next.Revision}, which lacks "
                + $"a part of its revision {copy.Revision}");
        }

        node.Plan.Adopt(Copies[node] = next);
    }
}
