using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Takes a cluster through its disasters and some outages, has the ledger checked, and ends the run.</summary>
internal sealed class DisasterOperator : IEventTarget, IChecker
{
    private const long PollUs = 200_000;
    private const long FreezeMs = 20_000;
    private static readonly Counter Finished = Counter.Total("disasters survived");
    private readonly DisasterCluster _cluster;
    private readonly MajorityLoss _majority;
    private readonly LoneDamage? _lone;
    private readonly IEnumerator<Wait> _waits;

    public DisasterOperator(DisasterCluster cluster)
    {
        (_cluster, _majority) = (cluster, new MajorityLoss(cluster));
        _lone = cluster.Run.Swarm.DamagesOnlyCopy ? new LoneDamage(cluster) : null;
        _waits = Steps().SelectMany(static step => step).GetEnumerator();
        _waits.MoveNext();
        cluster.World.Schedule(PollUs, this, 0);
    }

    public int Address => -13;

    public void OnEvent(in SimEvent simEvent)
    {
        var world = _cluster.World;
        _majority.Check();
        _lone?.Check();
        while (!world.IsStopped && _waits.Current.IsOver())
        {
            if (!_waits.MoveNext())
            {
                world.Count(Finished);
                world.Stop();
                return;
            }

            world.Trace($"the operator waits for {_waits.Current.Name}");
        }

        var pauseUs = _cluster.PauseEndUs - world.NowUs;
        world.Schedule(world.NowUs + (pauseUs is > 0 and < PollUs ? pauseUs : PollUs), this, 0);
    }

    public void AfterEvent(World world, int address)
    {
        // The rules are checked at each poll.
    }

    /// <summary>Called only if the operator has not ended the run.</summary>
    public void AtEnd(World world)
    {
        foreach (var node in _cluster.Active)
        {
            foreach (var raft in node.Loop!.Core.Engine.Groups)
            {
                var members = string.Join(' ', raft.Configuration.Members.ToArray());
                world.Trace($"node {node.Host.Address} group {raft.Group} replica {raft.Self} {raft.Role}");
                world.Trace($"  term {raft.Term} commit {raft.CommitIndex} last {raft.Log.LastIndex} {members}");
            }
        }

        world.Violate("routine-stuck", $"the operator still waits for {_waits.Current.Name}");
    }

    private IEnumerable<IEnumerable<Wait>> Steps()
    {
        var (swarm, sql) = (_cluster.Run.Swarm, new SqlLoss(_cluster));
        yield return [_cluster.Pause(10_000, 60_000), _cluster.Written(), _cluster.Healthy()];
        if (_lone is not null)
        {
            yield return _lone.Strike();
        }
        else if (swarm.LosesMajority)
        {
            yield return _majority.Lose();
            yield return _majority.Recover();

            // The returning replicas then depend on the generations of the repaired plan.
            yield return swarm.LosesSql ? sql.Lose() : [];
            yield return _majority.BringBack();
        }
        else
        {
            yield return sql.ChangePlan();
            yield return sql.Lose();
        }

        yield return Outages();
        yield return _lone is null ? SnapshotBesideCheckpoint() : [];
        yield return [_cluster.Written(), _cluster.Agreed(), _cluster.Healthy()];
        _cluster.Sql.CheckComplete();
        _cluster.Ledger.IsReading = true;
        yield return [new("all jobs to be read", () => _cluster.Ledger.HasReadAll)];
    }

    /// <summary>Cuts a node off until it needs snapshots, while one of its checkpoints takes minutes.</summary>
    private IEnumerable<Wait> SnapshotBesideCheckpoint()
    {
        yield return _cluster.Healthy();
        var node = _cluster.Draws.Pick(_cluster.Members);
        node.Background.HoldCheckpoints(180_000_000);
        yield return _cluster.Pause(5_000, 10_000);
        foreach (var wait in _cluster.Isolate([node], 90_000, 120_000))
        {
            yield return wait;
        }
    }

    /// <summary>Freezes a node, keeps one down until it needs snapshots, and kills all.</summary>
    private IEnumerable<Wait> Outages()
    {
        var frozen = _cluster.Draws.Pick(_cluster.Members).Host;
        frozen.Freeze();
        yield return _cluster.Pause(FreezeMs, FreezeMs);
        frozen.Thaw(timerFirst: _cluster.Draws.Chance(1, 2));
        if (_cluster.Draws.Chance(1, 2))
        {
            var away = _cluster.Draws.Pick(_cluster.Members);
            away.IsKeptDown = true;
            away.Host.Crash(CrashKind.ProcessKill);
            yield return _cluster.Pause(90_000, 120_000);
            away.IsKeptDown = false;
            yield return _cluster.Pause(30_000, 60_000);
        }

        _cluster.Nodes.ForEach(static node => node.Host.Crash(CrashKind.ProcessKill));
    }
}
