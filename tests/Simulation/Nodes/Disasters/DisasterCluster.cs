using TimeMachine.Core.Cluster;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The parts of a run with a disaster, and the waits that its routines share.</summary>
internal sealed record DisasterCluster(SimRun Run, List<SimNode> Nodes, SimSql Sql, JobLedger Ledger)
{
    public Draws Draws { get; } = new(Run.Swarm.RoutineSeed, 5);

    public World World => Run.World;

    /// <summary>When the latest pause ends.</summary>
    public long PauseEndUs { get; private set; }

    public List<SimNode> Members => Sql.Plan.Nodes.ConvertAll(node => Nodes[node.Value - 1]);

    /// <summary>The nodes that have a process, which may be frozen.</summary>
    public List<SimNode> Active => Nodes.FindAll(static node => node.Loop is not null);

    public ClusterReports Collect() =>
        new(Nodes.Where(static node => node.Core is not null).Select(static node => node.Report()));

    public ClusterHealth ReadHealth() => ClusterHealth.Of(Sql.Plan.ForKeeper, Collect());

    /// <summary>Waits until the health is green, and no replica has to move.</summary>
    public Wait Healthy() => new("a healthy cluster", () => ReadHealth().Status == HealthStatus.Green
        && new RoutineChecker(World, Sql.Plan, Members, new CommittedMembers(World)).IsAsPlanned());

    public Wait Written()
    {
        var sinceUs = World.NowUs;
        return new("a new job in every vnode", () => Ledger.HasWrittenSince(sinceUs));
    }

    public Wait Agreed() => new("one plan on all nodes", () => Sql.IsAgreed);

    public Wait Pause(long leastMs, long mostMs)
    {
        var endUs = PauseEndUs = World.NowUs + Draws.Between(leastMs * 1_000, mostMs * 1_000);
        return new("some time", () => World.NowUs >= endUs);
    }

    /// <summary>Cuts some nodes off from the others for a while. The client reaches all.</summary>
    public IEnumerable<Wait> Isolate(List<SimNode> side, long leastMs, long mostMs)
    {
        var links = side.SelectMany(_ => Nodes.Except(side), (from, to) => (From: from.Host, To: to.Host)).ToList();
        links.ForEach(link => Run.Network.CutBoth(link.From.Address, link.To.Address));
        yield return Pause(leastMs, mostMs);
        links.ForEach(link => Run.Network.MendBoth(link.From.Address, link.To.Address));
    }
}
