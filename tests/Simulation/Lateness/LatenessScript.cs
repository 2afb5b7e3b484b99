using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Lateness;

/// <summary>Leads a run through calm, drains, a restart and a <see cref="LastingFault"/>.</summary>
internal sealed class LatenessScript : IEventTarget, IChecker
{
    private const int DrainCount = 6;
    private static readonly LastingFault[] Faults = Enum.GetValues<LastingFault>();
    private static readonly Counter[] Injected = Array.ConvertAll(Faults, fault => Counter.Fault($"lasting {fault}"));
    private readonly TimedCluster _cluster;
    private readonly TimedProducer _producer;
    private readonly LatenessChecker _checker;
    private readonly IEnumerator<Wait> _waits;

    public LatenessScript(TimedCluster cluster, TimedProducer producer, LatenessChecker checker)
    {
        _cluster = cluster;
        _producer = producer;
        _checker = checker;
        _waits = Begin().Concat(Drain()).Concat(Fail()).GetEnumerator();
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

        yield return Pause(8_000);
    }

    /// <summary>The last drain ends with a restart. The others are undone.</summary>
    private IEnumerable<Wait> Drain()
    {
        for (var left = DrainCount - 1; left >= 0; left--)
        {
            var node = Draws.Pick(_cluster.Nodes);
            yield return new("the stop check", () => MayStop(node));
            World.Trace($"node {node.Host.Address} is drained");
            _cluster.Absent = node.Host.Address;
            yield return new("the handover", () => HandOver(node));
            if (left > 0)
            {
                PlannedStop.Undo(node.Loop!);
            }
            else
            {
                // The routers of the workers need a timeout to find out that the process has ended.
                _checker.OnDisturbed(isPlanned: true);
                node.Host.Crash(CrashKind.ProcessKill);
                yield return new("readiness", () => node.Core is not null && OwnReadiness.ReasonOf(node.Loop!) is "");
            }

            _cluster.Absent = 0;
            yield return Pause(left > 0 ? Draws.Between(1_500, 3_000) : 7_000);
        }
    }

    private IEnumerable<Wait> Fail()
    {
        var fault = Faults[World.Seed % (ulong)Faults.Length];
        var node = Draws.Pick(_cluster.Nodes);
        var other = Draws.Pick(_cluster.Nodes.FindAll(each => each != node));
        World.Trace($"fault {fault} node {node.Host.Address} other {other.Host.Address}");
        World.Count(Injected[(int)fault]);
        _checker.OnDisturbed(isPlanned: false);
        Inject(fault, node.Host, other.Host.Address);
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

    private void Inject(LastingFault fault, SimHost host, int other)
    {
        switch (fault)
        {
            case LastingFault.CutLink:
                _cluster.Cut(host.Address, other);
                _cluster.Cut(other, host.Address);
                break;
            case LastingFault.OneWayLink:
                _cluster.Cut(host.Address, other);
                break;
            case LastingFault.SlowDisk:
                host.LogDisk.SlowSyncUs = Draws.Between(400_000, 1_500_000);
                break;
            case LastingFault.HungDisk:
                host.LogDisk.StalledUntilUs = _cluster.Run.Swarm.EndUs;
                break;
            case LastingFault.FullDisk:
                host.LogDisk.IsFull = true;
                host.CheckpointDisk.IsFull = true;
                break;
            case LastingFault.FrozenNode:
                _cluster.Absent = host.Address;
                host.Freeze();
                break;
            case LastingFault.DeadNode:
                _cluster.Absent = host.Address;
                host.Retire();
                break;
            case LastingFault.WrongClock:
                host.Clock.Step(Draws.Between(1_000_000, 120_000_000) * (Draws.Chance(1, 2) ? 1 : -1));
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(fault));
        }
    }

    private void CheckStopBeside(SimNode full, SimNode other)
    {
        var sharesVNode = full.Core!.Engine.Groups
            .Any(raft => !raft.Group.IsSystem && other.Core!.Engine.Find(raft.Group) is not null);
        if (sharesVNode && MayStop(other))
        {
            World.Violate("unsafe-step", $"node {other.Host.Address} may stop, but node {full.Host.Address} is full");
        }
    }

    private bool MayStop(SimNode node) =>
        StopCheck.Of(node.Core!.Self, _cluster.Plan.ForKeeper, _cluster.Collect(), new HashSet<NodeId>()).MayStop;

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
