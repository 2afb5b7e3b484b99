using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Performs the routine of a run. Each routine is a sequence of waits, with the steps between them.</summary>
internal sealed class SimOperator : IEventTarget
{
    private const long PollUs = 200_000;
    private const long ProbeEveryUs = 2_000_000;
    private const string UnsafeStep = "unsafe-step";
    private static readonly Counter Finished = Counter.Reach("routines finished");
    private readonly SimRun _run;
    private readonly ClusterPlan _plan;
    private readonly IReadOnlyList<SimNode> _nodes;
    private readonly ClusterDriver _driver;
    private readonly Draws _draws;
    private readonly ProductAdvice _product;
    private readonly RoutineChecker _checker;
    private readonly IEnumerator<Wait> _waits;
    private bool _isWaiting;
    private long _probeUs;

    public SimOperator(
        SimRun run, ClusterPlan plan, IReadOnlyList<SimNode> nodes, ClusterDriver driver, CommittedMembers committed)
    {
        (_run, _plan, _nodes, _driver) = (run, plan, nodes, driver);
        _draws = new Draws(run.Swarm.RoutineSeed, 2);
        _checker = new RoutineChecker(run.World, plan, nodes, committed);
        _product = new ProductAdvice(run.Tasks, plan, nodes, _draws) { Filled = _checker.CheckFilled };
        _waits = Routine().GetEnumerator();
        run.World.Schedule(PollUs, this, 0);
    }

    public int Address => -13;

    public void OnEvent(in SimEvent simEvent)
    {
        if (_isWaiting && !_waits.Current.IsOver())
        {
            _run.World.Schedule(_run.World.NowUs + PollUs, this, 0);
            return;
        }

        // No step begins in the quiet phase, whose checks need a calm cluster.
        _isWaiting = !_driver.IsCalm && _waits.MoveNext();
        if (_isWaiting)
        {
            _run.World.Trace($"the operator waits for {_waits.Current.Name}");
            _run.World.Schedule(_run.World.NowUs + 1, this, 0);
        }
        else
        {
            _run.World.Count(Finished, _driver.IsCalm ? 0 : 1);
        }
    }

    /// <summary>Asks whether each node may stop while another is down, and stops none. A routine alone rarely asks at
    /// such a moment.</summary>
    public void ProbeStops()
    {
        if (_run.World.NowUs < _probeUs || _plan.Nodes.TrueForAll(node => _nodes[node.Value - 1].Core is not null))
        {
            return;
        }

        _probeUs = _run.World.NowUs + ProbeEveryUs;
        if (_checker.IsAsPlanned())
        {
            // A vote that was lost with a disk is missing whether or not its node stops.
            _product.FindStoppable().FindAll(_checker.OwnsItsMembers).ForEach(_checker.CheckStop);
        }
    }

    /// <summary>Checks, some time after the faults, that the product does not keep the operator waiting.</summary>
    public void CheckEnd()
    {
        if (_isWaiting)
        {
            _run.World.Violate("routine-stuck", $"{_run.Swarm.Routine} still waits for {_waits.Current.Name}");
        }
    }

    private IEnumerable<Wait> Routine() => _run.Swarm.Routine switch
    {
        RoutineKind.RollingRestart => Settle().Concat(RestartAll()),
        RoutineKind.DiskReplacement => Settle().Concat(ReplaceDisks()),
        RoutineKind.GrowAndShrink => Settle().Concat(Grow()).Concat(Shrink()),
        RoutineKind.NodeGone => Settle().Concat(LoseNode()),
        RoutineKind.ZoneGone => Grow().Concat(Settle()).Concat(LoseZone()),
        RoutineKind.FirstStart => StartFirst(),
        _ => throw new InvalidOperationException("The run has no routine."),
    };

    /// <summary>Lets jobs accumulate. A routine begins in a healthy cluster.</summary>
    private IEnumerable<Wait> Settle()
    {
        yield return Pause(_draws.Between(20_000, 60_000));
        yield return new("a healthy cluster", IsHealthy);
    }

    private bool IsHealthy() => _plan.Nodes.All(node => _product.IsReady(_nodes[node.Value - 1]))
        && _checker.IsAsPlanned() && _plan.Nodes.All(node => _driver.CanLoseDisk(node.Value));

    /// <summary>The nemesis starts each node again. The next one is asked for at once.</summary>
    private IEnumerable<Wait> RestartAll()
    {
        foreach (var node in _nodes)
        {
            yield return new("the stop check", () => node.Core is not null && _product.MayStop(node));
            _checker.CheckStop(node);
            var limit = Pause(Nemesis.PlannedStopUsMax / 1_000);
            yield return new("the handover", () => _driver.IsReadyToStop(node.Host.Address) || limit.IsOver());
            node.Host.Crash(CrashKind.ProcessKill);
        }
    }

    /// <summary>The operator relies either on readiness alone, or on the stop check alone.</summary>
    private IEnumerable<Wait> ReplaceDisks()
    {
        var asksToStop = _draws.Chance(1, 3);
        foreach (var node in _nodes)
        {
            if (asksToStop)
            {
                yield return new("the stop check", () => node.Core is not null && _product.MayStop(node));
            }

            _checker.CheckLoss(UnsafeStep, node);
            node.Host.Crash(CrashKind.ProcessKill);
            node.Host.Wipe();
            if (!asksToStop)
            {
                yield return Ready(node);
            }
        }
    }

    private IEnumerable<Wait> Grow()
    {
        var spares = _nodes.Skip(_run.Swarm.InitialNodeCount).ToList();
        spares.ForEach(Join);
        foreach (var spare in spares)
        {
            yield return Ready(spare);
        }
    }

    private IEnumerable<Wait> Shrink()
    {
        var leaving = _nodes.OrderBy(_ => _draws.Next()).Skip(_run.Swarm.InitialNodeCount).ToList();
        leaving.ForEach(node => _driver.Leave(node.Host.Address));
        foreach (var node in leaving)
        {
            yield return new("the node to leave", () => _product.HasLeft(node) && _product.MayStop(node));
            Destroy(node);
        }
    }

    private IEnumerable<Wait> LoseNode()
    {
        var order = _nodes.OrderBy(_ => _draws.Next()).ToList();
        var (first, second) = (order[0], order[1]);
        if (_nodes.Count - 2 >= _plan.Target.Replicas && _draws.Chance(1, 2))
        {
            Destroy(first);
            yield return Healed(first);
            yield return new("the stop check", () => _product.MayStop(second));
            Destroy(second);
            yield return Healed(first, second);
            yield break;
        }

        var restart = first.Host.Crashed;
        first.Host.Crashed = null;
        first.Host.Crash(CrashKind.ProcessKill);
        first.Host.Crashed = restart;
        yield return Healed();
        first.Host.StartAfter(0);
        yield return new("the share of the returned node", () => _product.IsReady(first) && _checker.IsAsPlanned());
    }

    private IEnumerable<Wait> LoseZone()
    {
        yield return new("the end of the warning about zones", () => IsHealthy() && _product.SurvivesAnyZone());
        var zones = _nodes.GroupBy(node => _run.Swarm.Zones[node.Host.Address - 1])
            .Select(static zone => zone.ToArray()).ToList();
        zones.ForEach(zone => _checker.CheckLoss("zone-majority", zone));
        var lost = _draws.Pick(zones);
        Destroy(lost);
        if (_nodes.Count - lost.Length >= _plan.Target.Replicas)
        {
            yield return Healed(lost);
        }
    }

    private IEnumerable<Wait> StartFirst()
    {
        foreach (var spare in _nodes.Skip(_run.Swarm.InitialNodeCount))
        {
            yield return Checked(Pause(_draws.Between(1_000, 10_000)));
            Join(spare);
        }

        yield return Checked(new("the first job", () => _nodes.Any(node => node.Core?.Tally.CreatedCount > 0)));

        Wait Checked(Wait wait) => new(wait.Name, () =>
        {
            _checker.CheckFirstJobs(_run.Swarm.ReplicaCount);
            return wait.IsOver();
        });
    }

    private void Join(SimNode spare)
    {
        _driver.Join(spare.Host.Address);
        spare.Host.StartAfter(0);
    }

    private void Destroy(params SimNode[] lost)
    {
        _checker.CheckLoss(UnsafeStep, lost);
        foreach (var node in lost)
        {
            node.Host.Retire();
            node.Host.Wipe();
        }
    }

    private Wait Healed(params SimNode[] gone) => new("all copies", () =>
    {
        var isHealed = _product.HasAllCopies();
        if (isHealed)
        {
            _checker.CheckCopies(gone);
        }

        return isHealed;
    });

    private Wait Ready(SimNode node) => new($"node {node.Host.Address} to be ready", () => _product.IsReady(node));

    private Wait Pause(long milliseconds)
    {
        var endUs = _run.World.NowUs + (milliseconds * 1_000);
        return new("some time", () => _run.World.NowUs >= endUs);
    }
}
