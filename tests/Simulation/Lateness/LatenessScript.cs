using TimeMachine.Core.Loop;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Lateness;

/// <summary>Leads a run through calm, drains, restarts, faults that are repaired, and a
/// <see cref="LastingFault"/>.</summary>
internal sealed class LatenessScript : IEventTarget, IChecker
{
    private const int DrainCount = 6;
    private const int StormCount = 2;
    private static readonly TimeSpan DrainTime = TimeSpan.FromMinutes(1);
    private static readonly LastingFault[] Faults = Enum.GetValues<LastingFault>();
    private static readonly Counter[] Injected = Array.ConvertAll(Faults, fault => Counter.Fault($"lasting {fault}"));
    private readonly TimedCluster _cluster;
    private readonly TimedProducer _producer;
    private readonly LatenessChecker _checker;
    private readonly SimDrains _drains;
    private readonly IEnumerator<Wait> _waits;

    public LatenessScript(TimedCluster cluster, TimedProducer producer, LatenessChecker checker)
    {
        _cluster = cluster;
        _producer = producer;
        _checker = checker;
        _drains = new SimDrains(cluster.Run.Tasks, cluster.Plan, cluster.Nodes);
        _waits = Begin().Concat(Drain()).Concat(Storm()).Concat(Fail()).GetEnumerator();
        _waits.MoveNext();
        World.Schedule(LatenessChecker.TickUs, this, 0);
    }

    public int Address => -15;

    private World World => _cluster.World;

    private Draws Draws => _cluster.Draws;

    public void OnEvent(in SimEvent simEvent)
    {
        _checker.Tick();
        if (_waits.Current.IsOver() && !_waits.MoveNext())
        {
            World.Stop();
        }

        World.Schedule(World.NowUs + LatenessChecker.TickUs, this, 0);
    }

    public void AfterEvent(World world, int address)
    {
        // The rules are checked at each tick.
    }

    /// <summary>Called only if the script has not ended the run.</summary>
    public void AtEnd(World world) => world.Violate("routine-stuck", $"the run still waits for {_waits.Current.Name}");

    private IEnumerable<Wait> Begin()
    {
        yield return new("the routes", () => _producer.HasRoutes && _cluster.IsGreen());
        _producer.IsCreating = true;
        if (Draws.Chance(1, 3))
        {
            _producer.CreateHoard();
        }

        _producer.CreateSchedules();
        yield return Pause(4_000);
        _producer.CreateBadJobs();
        yield return Pause(6_000);
    }

    /// <summary>The first drain ends with a restart. The others are undone, and a stop follows the last of them, while
    /// the node's workers are back but its leaders are not.</summary>
    private IEnumerable<Wait> Drain()
    {
        for (var round = 1; round <= DrainCount; round++)
        {
            var node = Draws.Pick(_cluster.Nodes);
            yield return new("the drain", () => TryDrain(node, DrainTime));
            _cluster.AddAbsent(node);
            yield return new("the handover", () => Check(node) is { IsDrained: true, MayStop: true, LeaderCount: 0 });
            IEnumerable<Wait> ending = round switch
            {
                1 => Restart(node),
                DrainCount => Undo(node, pauseMs: 0).Concat(AwaitJobs(node)).Concat(Restart(node)),
                _ => Undo(node, Draws.Between(1_500, 3_000)),
            };
            foreach (var wait in ending)
            {
                yield return wait;
            }
        }
    }

    private IEnumerable<Wait> Undo(SimNode node, long pauseMs)
    {
        yield return new("the end of the drain", () => TryDrain(node, TimeSpan.Zero));
        yield return new("readiness", () => IsReady(node));
        _cluster.ClearAbsent();
        yield return Pause(pauseMs);
    }

    private IEnumerable<Wait> AwaitJobs(SimNode node)
    {
        var limit = Pause(3_000);
        yield return new("jobs on their way", () => node.Core!.HasJobsInTransit || limit.IsOver());
    }

    private IEnumerable<Wait> Restart(SimNode node)
    {
        _cluster.AddAbsent(node);
        if (!HandOver(node))
        {
            yield return new("the stop", () => HandOver(node));
        }

        // The routers of the workers need a timeout to find out that the process has ended.
        _checker.OnPlannedStop();
        node.Host.Crash(CrashKind.ProcessKill);
        yield return new("readiness", () => IsReady(node));
        _cluster.ClearAbsent();
        yield return Pause(7_000);
    }

    /// <summary>Injects one to three faults that overlap, and repairs them.</summary>
    private IEnumerable<Wait> Storm()
    {
        for (var round = 0; round < StormCount; round++)
        {
            var faults = new TimedFaults(_cluster);
            _checker.OnStorm();
            for (var count = 1 + Draws.Index(3); count > 0; count--)
            {
                faults.Inject(Draws.Pick(TimedFaults.Repairable));
                yield return Pause(Draws.Between(200, 6_000));
            }

            faults.Repair();
            yield return new("the processes", () => _cluster.Running.Count == _cluster.Nodes.Count);
            _checker.OnRepaired();
            yield return new("readiness", () => _cluster.Nodes.TrueForAll(IsReady));
            _cluster.ClearAbsent();
            yield return Pause(10_000);
            yield return new("a healthy cluster", _cluster.IsGreen);
        }
    }

    private IEnumerable<Wait> Fail()
    {
        var fault = Faults[World.Seed % (ulong)Faults.Length];
        World.Count(Injected[(int)fault]);
        _checker.OnLastingFault();
        var (node, other) = new TimedFaults(_cluster).Inject(fault);
        if (fault == LastingFault.FullDisk)
        {
            yield return new("a full node", () => node.Report().IsStorageFull);
            CheckStopBeside(node, other);
        }

        yield return Pause(15_000);
        if (fault is LastingFault.CutLink or LastingFault.OneWayLink or LastingFault.SlowDisk && _cluster.IsGreen())
        {
            World.Violate("fault-unreported", $"the health is green despite a {fault}");
        }

        _producer.IsCreating = false;
        yield return new("the last job", () => _checker.WaitingCount == 0);
    }

    private void CheckStopBeside(SimNode full, SimNode other)
    {
        var sharesVNode = full.Core!.Engine.Groups
            .Any(raft => !raft.Group.IsSystem && other.Core!.Engine.Find(raft.Group) is not null);
        if (sharesVNode && Check(other).MayStop)
        {
            World.Violate("unsafe-step", $"node {other.Host.Address} may stop, but node {full.Host.Address} is full");
        }
    }

    private StopReply Check(SimNode node) => SimDrains.ResultOf(_drains.Stops.CheckAsync(node.Name));

    private bool TryDrain(SimNode node, TimeSpan duration) =>
        SimDrains.ResultOf(_drains.Stops.DrainAsync(node.Name, duration)) is null;

    private static bool IsReady(SimNode node) => node.Core is not null && OwnReadiness.ReasonOf(node.Loop!) is "";

    private static bool HandOver(SimNode node)
    {
        node.BeginHandovers();
        node.Turn();
        return PlannedStop.CountLeft(node.Loop!) == 0;
    }

    private Wait Pause(long milliseconds)
    {
        var endUs = World.NowUs + (milliseconds * 1_000);
        return new("some time", () => World.NowUs >= endUs);
    }
}
