using TimeMachine.Simulation.Disk;

namespace TimeMachine.Simulation.Faults;

/// <content>Errors of file operations that leave all bytes intact. They may strike all nodes at once, because no node
/// may lose anything by them.</content>
public sealed partial class Nemesis
{
    private const DiskUses RareUses = DiskUses.Checkpoint | DiskUses.Snapshot | DiskUses.LogRead;

    private static readonly DiskUses[] Uses = [.. Enum.GetValues<DiskUses>().Where(use => use != DiskUses.None)];

    private bool BeginErrors(ActiveFault active)
    {
        var draws = active.Draws;
        var isAll = draws.Chance(1, 2);
        active.Node = isAll ? 0 : PickLeader(draws);

        // Only some uses fail. Otherwise the frequent ones would end each process before it reaches the rare ones.
        var failing = draws.Chance(1, 2)
            ? RareUses
            : Uses.Where(_ => draws.Chance(1, 3)).Aggregate(draws.Pick(Uses), (all, use) => all | use);
        var oneIn = 1 << draws.Index(failing == RareUses ? 3 : 5);
        var restarts = draws.Chance(1, 2);
        for (var node = 1; node <= _swarm.NodeCount; node++)
        {
            if (isAll || node == active.Node)
            {
                active.Other |= 1 << node;
                _network.HostAt(node).DiskErrors.Begin(failing, oneIn, draws.Next());
                CrashIf(restarts, _network.HostAt(node), active);
            }
        }

        return active.Other != 0;
    }

    private void EndErrors(ActiveFault active)
    {
        foreach (var host in Struck(active))
        {
            host.DiskErrors.End();
        }
    }
}
