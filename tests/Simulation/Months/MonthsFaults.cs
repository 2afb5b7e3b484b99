using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Months;

/// <summary>Damages the replicas of one vnode in turn, weeks apart, without asking whether the others are intact. Also
/// replaces disks and restarts nodes.</summary>
internal sealed class MonthsFaults
{
    private const long DayUs = MonthsSetup.DayUs;
    private static readonly Counter Replaced = Counter.Total("disks replaced beside unnoticed damage");
    private readonly PriorityQueue<Action, long> _planned = new();
    private readonly World _world;
    private readonly List<SimNode> _nodes;
    private readonly GroupId _group;

    public MonthsFaults(SimRun run, List<SimNode> nodes)
    {
        _world = run.World;
        _nodes = nodes;
        _group = GroupId.Of(new VNodeId(Draws.Index(run.Swarm.VNodeCount)));
        var turn = 0;
        foreach (var atUs in TimesUs(daysMin: 14, daysMax: 21))
        {
            PlanDamage(atUs, turn++);
        }

        foreach (var atUs in TimesUs(daysMin: 1, daysMax: 14))
        {
            _planned.Enqueue(Restart, atUs);
        }
    }

    public long NextUs => _planned.TryPeek(out _, out var atUs) ? atUs : long.MaxValue;

    private Draws Draws => _world.Draws.Faults;

    /// <summary>Injects the next fault if it is due. The cluster must be healthy.</summary>
    public bool TryStrike()
    {
        if (NextUs > _world.NowUs)
        {
            return false;
        }

        _planned.Dequeue()();
        return true;
    }

    private IEnumerable<long> TimesUs(int daysMin, int daysMax)
    {
        var atUs = Draws.Between(DayUs, daysMax * DayUs);
        while (atUs < MonthsSetup.SpanUs - ColdFiles.UnnoticedUsMaxInMonths)
        {
            yield return atUs;
            atUs += Draws.Between(daysMin * DayUs, daysMax * DayUs);
        }
    }

    /// <summary>No disk is replaced during the first round, so only scrubs can find its flipped bits.</summary>
    private void PlanDamage(long atUs, int turn)
    {
        var node = _nodes[turn % _nodes.Count];
        var isFirstRound = turn < _nodes.Count;
        if (!isFirstRound && Draws.Chance(1, 4))
        {
            _planned.Enqueue(() => node.Cold.Diverge(_group, node.Core!.Find(_group)!.Id), atUs);
            return;
        }

        _planned.Enqueue(() => node.Cold.FlipIn(_group, node.Core!.Find(_group)!.Id, Draws.Index(int.MaxValue)), atUs);
        if (!isFirstRound && Draws.Chance(1, 2))
        {
            var other = Draws.Pick(_nodes.FindAll(each => each != node));
            _planned.Enqueue(() => ReplaceDisk(other), atUs + Draws.Between(1, 3 * DayUs));
        }
    }

    private void ReplaceDisk(SimNode node)
    {
        _world.Count(Replaced, _nodes.Count(other => other.Cold.IsDamaged(_group)));
        node.Host.Crash(CrashKind.DropAll);
        node.Host.Wipe();
    }

    private void Restart()
    {
        var kind = Draws.Pick(Enum.GetValues<CrashKind>());
        var struck = Draws.Chance(1, 4) ? _nodes : [Draws.Pick(_nodes)];
        struck.ForEach(node => node.Host.Crash(kind));
    }
}
