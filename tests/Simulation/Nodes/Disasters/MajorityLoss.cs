using TimeMachine.Core.Cluster;
using TimeMachine.Core.Raft;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Two of three disks are lost, or two or three of five. The operator repeats the product's recovery until it
/// succeeds. Later, old disks return.</summary>
internal sealed class MajorityLoss(DisasterCluster cluster)
{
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

    /// <summary>The operator confirms no report that names a node with surviving data as absent.</summary>
    public IEnumerable<Wait> Recover()
    {
        var crashesLeft = _draws.Index(3);
        while (_unordered.Count > 0 || cluster.ReadHealth().Leaderless.Count > 0)
        {
            var asked = new SimRecovery(cluster).Start(confirmation: null);
            yield return new("a report", () => asked.IsCompleted);
            var report = asked.Result;
            if (report.Confirmation is not null && !cluster.Nodes.Exists(node => IsAwaited(node, report)))
            {
                foreach (var wait in Confirm(report, isInterrupted: crashesLeft-- > 0))
                {
                    yield return wait;
                }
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

    /// <summary>After the first restart of a group, a new disk may have the only copy of new jobs.</summary>
    private bool IsAwaited(SimNode node, RecoveryReply report) => report.AbsentNodes.Contains(node.Name)
        && (_survivors.Contains(node) || (!node.IsKeptDown && _unordered.Count < _lost.Count));

    private bool IsOldLeader(RaftCore raft) => raft is { Role: RaftRole.Leader, Term.Generation: 0 }
        && _lost.Contains(raft.Group) && !_unordered.Contains(raft.Group);

    private bool KeepsMajority(ReplicaReport leader)
    {
        var voters = leader.Members.Where(static member => member.IsVoter).ToList();
        return voters.Count(voter => _survivors.Contains(cluster.Nodes[voter.Node.Value - 1])) > voters.Count / 2;
    }

    private IEnumerable<Wait> Confirm(RecoveryReply report, bool isInterrupted)
    {
        var recovery = new SimRecovery(cluster)
        {
            OrdersMax = isInterrupted ? 1 + _draws.Index(cluster.Active.Count + report.Groups.Length) : int.MaxValue,
            Raised = groups => OnRaised(report, groups),
            Ordered = group => _unordered.Remove(group),
        };
        var confirmed = recovery.Start(report.Confirmation);
        yield return new("the recovery", () => confirmed.IsCompleted || recovery.IsCutOff);
        if (isInterrupted)
        {
            _world.Count(Interrupted);
            _draws.Pick(_survivors).Host.Crash(_draws.Pick(Enum.GetValues<CrashKind>()));
        }
        else if (confirmed.Result.IsRecovered && report.Groups.Any(lost => _unordered.Contains(GroupOf(lost))))
        {
            _world.Violate("recovery-incomplete", "the recovery reports success, but a group has had no order");
        }
    }

    private void OnRaised(RecoveryReply report, IEnumerable<GroupId> groups)
    {
        foreach (var group in groups)
        {
            if (!_lost.Contains(group) || report.Groups.FirstOrDefault(one => GroupOf(one) == group) is not { } lost)
            {
                _world.Violate("needless-restart", $"group {group} has its majority or no report, and is restarted");
                return;
            }

            _world.Trace($"the operator confirms {lost}");
            cluster.Ledger.AllowLoss(group, new UnixMs(lost.KeptUntilMs), _lostUs);
        }
    }

    private static GroupId GroupOf(LostGroup lost) =>
        lost.VNode is { } vnode ? GroupId.Of(new VNodeId(vnode)) : GroupId.System;

    private sealed record OldDisk(SimNode Node, LogCopy Log, RowCopy Rows, PlanContent Plan);
}
