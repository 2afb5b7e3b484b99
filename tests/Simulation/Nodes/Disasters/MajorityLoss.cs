using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Two of three disks are lost, or two or three of five. The operator repeats the product's recovery until it
/// succeeds. Later, old disks return.</summary>
internal sealed class MajorityLoss(DisasterCluster cluster)
{
    private const long RestartWaitUs = 6_000_000;
    private static readonly Counter Interrupted = Counter.Total("recoveries interrupted by a crash");
    private static readonly Counter Returned = Counter.Total("old disks returned");
    private readonly World _world = cluster.World;
    private readonly Draws _draws = cluster.Draws;
    private readonly List<OldDisk> _replaced = [];

    /// <summary>The groups that have lost their majority, and those of them that have had no order yet.</summary>
    private readonly HashSet<GroupId> _lost = [], _unordered = [];
    private List<SimNode> _survivors = [];
    private long _lostUs;

    public IEnumerable<Wait> Lose()
    {
        var order = cluster.Members.OrderBy(_ => _draws.Next()).ToList();
        var victims = order[..(int)_draws.Between(2, (order.Count + 1) / 2)];
        _survivors = order[victims.Count..];
        var doomed = cluster.Collect().Leaders.Select(static leader => leader.Report)
            .Where(leader => !KeepsMajority(leader)).Select(static leader => leader.Group).ToList();

        // A survivor that lags lacks acknowledged jobs.
        foreach (var wait in _draws.Chance(3, 4) ? cluster.Isolate(_survivors[..1], 500, 30_000) : [])
        {
            yield return wait;
        }

        _lostUs = _world.NowUs;
        _lost.UnionWith(doomed);
        _unordered.UnionWith(doomed);
        var replacedCount = _draws.Chance(1, 3) ? 0 : _draws.Between(1, victims.Count);
        foreach (var (index, node) in victims.Index())
        {
            node.Host.Crash(CrashKind.DropAll);
            node.IsKeptDown = index >= replacedCount || _draws.Chance(1, 3);
            if (index < replacedCount)
            {
                cluster.Sql.Copies.Remove(node, out var plan);
                _replaced.Add(new OldDisk(node, node.Host.LogDisk.Copy(), node.Host.CheckpointDisk.Copy(), plan!));
                node.Host.Wipe();
            }
        }

        yield return cluster.Pause(0, 40_000);
    }

    /// <summary>The operator confirms no report that names a survivor as absent. Silent nodes prevent a report.
    /// </summary>
    public IEnumerable<Wait> Recover()
    {
        var crashesLeft = _draws.Index(3);
        while (_unordered.Count > 0 || cluster.ReadHealth().Leaderless.Count > 0)
        {
            yield return new("a report", () => _survivors.Union(cluster.Active).All(cluster.Sql.Accepts));
            var plan = cluster.Sql.Stored!;
            var recovery = new MajorityRecovery(
                plan.ReadMap(), plan.Generations, cluster.Active.Select(node => NodeRecovery.Describe(node.Loop!)));
            var crashes = recovery.Restarts.Count > 0 && crashesLeft-- > 0;
            var stepCount = crashes ? 1 + _draws.Index(cluster.Active.Count + recovery.Restarts.Count) : int.MaxValue;
            foreach (var wait in recovery.Restarts.Count > 0 ? CarryOut(recovery.Restarts).Take(stepCount) : [])
            {
                yield return wait;
            }

            if (crashes)
            {
                _world.Count(Interrupted);
                _draws.Pick(_survivors).Host.Crash(_draws.Pick(Enum.GetValues<CrashKind>()));
            }

            yield return cluster.Pause(1_000, 5_000);
        }

        yield return cluster.Written();
    }

    public IEnumerable<Wait> BringBack()
    {
        // Returning nodes first reach only each other, so an old majority could elect a leader.
        var away = cluster.Nodes.FindAll(static node => node.IsKeptDown);
        _world.Count(Returned, away.Count(static node => node.Host.Incarnation == 1));
        away.ForEach(static node => node.IsKeptDown = false);
        foreach (var wait in cluster.Isolate(away, 0, 40_000))
        {
            yield return wait;
        }

        // An old disk takes the place of a new one, so only one may return at a time.
        foreach (var (node, log, rows, plan) in _replaced.Where(_ => _draws.Chance(1, 2)))
        {
            yield return cluster.Healthy();
            _world.Count(Returned);
            node.Host.Crash(CrashKind.DropAll);
            node.Host.Wipe();
            node.Host.LogDisk.Replace(log, this);
            node.Host.CheckpointDisk.Replace(rows, fromKey: 0, this);
            cluster.Sql.Copies[node] = plan;
        }

        yield return cluster.Healthy();
    }

    /// <summary>Checks that the health shows the lost groups, and that no old replica leads a restarted one.</summary>
    public void Check()
    {
        if (_unordered.Count > 0 && cluster.ReadHealth() is var health)
        {
            // A leader takes some time to miss its quorum, and longer if delayed responses still arrive.
            var isNoticed = _world.NowUs - _lostUs > 25_000_000 + (cluster.Run.Swarm.ElectionMaxMs * 1_000L);
            if (health.Status == HealthStatus.Green
                || (isNoticed && (health.Status != HealthStatus.Red || !_unordered.IsSubsetOf(health.Leaderless))))
            {
                _world.Violate("loss-not-shown", $"{_unordered.Count} groups are lost; the health is {health.Status}");
            }
        }

        foreach (var node in cluster.Nodes)
        {
            if (node.Core?.Engine.Groups.FirstOrDefault(IsOldLeader) is { } raft)
            {
                _world.Violate("old-replica-leads", $"node {node.Host.Address} leads group {raft.Group}");
            }
        }
    }

    private bool IsOldLeader(RaftCore raft) => raft is { Role: RaftRole.Leader, Term.Generation: 0 }
        && _lost.Contains(raft.Group) && !_unordered.Contains(raft.Group);

    private bool KeepsMajority(ReplicaReport leader)
    {
        var voters = leader.Members.Where(static member => member.IsVoter).ToList();
        return voters.Count(voter => _survivors.Contains(cluster.Nodes[voter.Node.Value - 1])) > voters.Count / 2;
    }

    /// <summary>Takes the steps in the order that <see cref="MajorityRecovery"/> requires of its caller.</summary>
    private IEnumerable<Wait> CarryOut(IReadOnlyList<GroupRestart> orders)
    {
        Confirm(orders);
        foreach (var node in cluster.Active)
        {
            yield return cluster.Pause(0, 50);
            if (node.Core is null)
            {
                yield break;
            }

            NodeRecovery.RaiseGenerations(node.Loop!, cluster.Sql.Stored!.Generations);
            node.Turn();
        }

        var open = new List<(GroupRestart Order, NodeLoop? Process)>();
        foreach (var order in orders)
        {
            _unordered.Remove(order.Group);
            open.Add((GroupRestart.Decode(order.Encode())!, cluster.Nodes[order.Node.Value - 1].Loop));
            open.RemoveAll(Advance);
            yield return cluster.Pause(0, 3);
        }

        var endUs = _world.NowUs + RestartWaitUs;
        yield return new("the restarts", () =>
        {
            open.RemoveAll(Advance);
            return open.Count == 0 || _world.NowUs >= endUs;
        });
    }

    private void Confirm(IReadOnlyList<GroupRestart> orders)
    {
        foreach (var order in orders)
        {
            _world.Trace($"the operator confirms {order}");
            cluster.Ledger.AllowLoss(order, _lostUs);
            if (!_lost.Contains(order.Group))
            {
                _world.Violate("needless-restart", $"group {order.Group} has its majority, and is restarted");
            }
        }

        var generations = orders.ToDictionary(static order => order.Group.Value, static order => order.Generation);
        var raised = cluster.Sql.Stored!.TryRaiseGenerations(generations);
        Invariant.Require(raised is not null);
        cluster.Sql.Commit(raised);
    }

    /// <summary>Returns whether an order is done. It ends with the process that has received it.</summary>
    private bool Advance((GroupRestart Order, NodeLoop? Process) sent)
    {
        var node = cluster.Nodes[sent.Order.Node.Value - 1];
        var isDone = node.Core is not null && node.Loop == sent.Process && NodeRecovery.Restart(node.Loop!, sent.Order);
        node.Turn();
        return isDone;
    }

    private sealed record OldDisk(SimNode Node, LogCopy Log, RowCopy Rows, PlanContent Plan);
}
