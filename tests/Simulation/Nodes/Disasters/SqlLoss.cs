using TimeMachine.Core.Cluster;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The SQL database is emptied or restored from an older dump, and the nodes restart in turn.</summary>
internal sealed class SqlLoss(DisasterCluster cluster)
{
    private readonly SimSql _sql = cluster.Sql;
    private PlanContent _dump = cluster.Sql.Stored!;

    /// <summary>Lets a node join and another leave. The dump lacks one of these changes, or both.</summary>
    public IEnumerable<Wait> ChangePlan()
    {
        var leaving = cluster.Draws.Pick(cluster.Members);
        yield return StartSpare();
        _dump = cluster.Draws.Chance(2, 3) ? _sql.Stored! : _dump;
        yield return cluster.Pause(0, 20_000);
        _sql.Commit(_sql.Stored!.WithMembership(leaving.Name, isIn: false));
        yield return cluster.Pause(0, 20_000);
    }

    public IEnumerable<Wait> Lose()
    {
        // A change that no disk has yet would be lost with the database. A node with an empty disk needs a plan.
        yield return new("all nodes to start", () =>
            cluster.Members.TrueForAll(node => node.IsKeptDown || _sql.Copies.ContainsKey(node)));
        yield return cluster.Agreed();
        var nodeCount = _sql.Stored!.Nodes.Count;
        _sql.Stored = cluster.Draws.Chance(1, 3) ? null : _dump;
        cluster.World.Trace($"the SQL database goes back to revision {_sql.Stored?.Revision ?? 0}");

        // A new node changes the older plan, so that two plans must be merged. A simulated node's id is its address,
        // so the dump must have all earlier nodes.
        if (_sql.Stored?.Nodes.Count == nodeCount && cluster.Draws.Chance(2, 3))
        {
            yield return StartSpare();
        }

        foreach (var node in cluster.Active.OrderBy(_ => cluster.Draws.Next()))
        {
            node.Host.Crash(CrashKind.ProcessKill);
            yield return new($"node {node.Host.Address} to start", () => node.Core is not null);
            yield return cluster.Pause(0, 5_000);
        }

        yield return cluster.Agreed();
        _sql.CheckComplete();
    }

    private Wait StartSpare()
    {
        var spare = cluster.Nodes[_sql.Stored!.Nodes.Count];
        spare.Host.StartAfter(0);
        return new("a new node", () => _sql.Copies.ContainsKey(spare));
    }
}
