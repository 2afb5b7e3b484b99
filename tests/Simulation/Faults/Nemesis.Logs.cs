using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Faults;

/// <content>Disks that go back in time: a node starts with its log or with its rows, but not with both as they were.
/// All nodes may do so at once if everything is restored later; otherwise a majority of each group keeps its disks.
/// </content>
public sealed partial class Nemesis
{
    private const int SegmentsCutMax = 3;

    /// <summary>Replaces the log of one node, or those of all nodes. Other is the bit set of the nodes.</summary>
    private bool ReplaceLogs(ActiveFault active)
    {
        var isAll = active.Fault.Kind != FaultKind.LogCut && active.Draws.Chance(1, 2);
        active.Node = isAll ? 0 : PickRunning(active.Draws);
        if (isAll ? !HaveAllTheirDisks() : active.Node == 0 || !CanLoseLog(active.Node))
        {
            return false;
        }

        var copies = Enumerable.Range(1, _swarm.NodeCount).Select(node => CopyFor(active, node)).ToList();
        if (!isAll && copies[active.Node - 1].NewestEpoch >= _cluster.LogEpochNoted(active.Node)
            && active.Fault.Kind == FaultKind.LogCut)
        {
            return false;
        }

        for (var node = 1; node <= _swarm.NodeCount; node++)
        {
            // A node that has never run has no log to lose.
            var losesNothing = _network.HostAt(node).Life == 0 && copies[node - 1].Slots.Count == 0;
            if ((isAll || node == active.Node) && !losesNothing)
            {
                ReplaceLog(active, node, copies[node - 1]);
            }
        }

        return true;
    }

    private LogCopy CopyFor(ActiveFault active, int node) => active.Fault.Kind switch
    {
        FaultKind.LogSwapped => _network.HostAt((node % _swarm.NodeCount) + 1).LogDisk.Copy(),
        FaultKind.LogCut when node == active.Node =>
            _network.HostAt(node).LogDisk.Copy().WithoutNewest((int)active.Draws.Between(1, SegmentsCutMax)),
        _ => LogCopy.Empty,
    };

    private void ReplaceLog(ActiveFault active, int node, LogCopy by)
    {
        active.Other |= 1 << node;
        _network.HostAt(node).Crash(CrashKind.DropAll);
        _network.HostAt(node).LogDisk.Replace(by, active);
    }

    /// <summary>Returns whether a node may lose its log. If log and rows were both older, they would look intact, and
    /// nothing would detect it.</summary>
    private bool CanLoseLog(int node) => _network.HostAt(node) is { LogDisk.IsReplaced: false } host
        && !host.CheckpointDisk.IsReplaced && _cluster.LogEpochNoted(node) > 0 && _cluster.CanLoseDisk(node);

    /// <summary>Returns whether each node that ever ran has both disks and a record of its log. Only one of the two
    /// disks may be missing at a time.</summary>
    private bool HaveAllTheirDisks() => Enumerable.Range(1, _swarm.NodeCount)
        .All(node => _network.HostAt(node) is var host && !host.LogDisk.IsReplaced && !host.CheckpointDisk.IsReplaced
            && (host.Life == 0 || _cluster.LogEpochNoted(node) > 0));

    /// <summary>Restores the logs. If one node alone lost its log, the log stays lost half of the time.</summary>
    private void BringLogsBack(ActiveFault active)
    {
        var isLost = active.Node > 0 && active.Draws.Chance(1, 2);
        foreach (var host in Struck(active).Where(host => host.LogDisk.CanBringBackAfter(active)))
        {
            if (isLost)
            {
                host.LogDisk.LoseOriginal();
            }
            else
            {
                host.Crash(CrashKind.DropAll);
                host.LogDisk.BringBack();
            }
        }
    }

    /// <summary>Removes the rows of one node, half of the time with its identity; or the rows and identities of all
    /// nodes, so that none of them starts.</summary>
    private bool TakeRowsAway(ActiveFault active)
    {
        var isAll = active.Draws.Chance(1, 2);
        active.Node = isAll ? 0 : PickRunning(active.Draws);
        if (isAll ? !HaveAllTheirDisks() : active.Node == 0 || !CanLoseLog(active.Node))
        {
            return false;
        }

        var fromKey = isAll || active.Draws.Chance(1, 2) ? 0 : _swarm.FirstSnapshotKey;
        for (var node = 1; node <= _swarm.NodeCount; node++)
        {
            var host = _network.HostAt(node);
            if ((isAll || node == active.Node) && !host.CheckpointDisk.IsFixed)
            {
                active.Other |= 1 << node;
                host.Crash(CrashKind.DropAll);
                host.CheckpointDisk.Replace(RowCopy.Empty, fromKey, active);
            }
        }

        return active.Other != 0;
    }

    /// <summary>Restores the rows. Half of the rows of single nodes are permanently lost.</summary>
    private void BringRowsBack(ActiveFault active)
    {
        var isLost = active.Node > 0 && active.Draws.Chance(1, 2);
        foreach (var host in Struck(active).Where(host => host.CheckpointDisk.CanBringBackAfter(active)))
        {
            if (!isLost)
            {
                host.Crash(CrashKind.DropAll);
            }

            // The process may have written just before it crashed.
            if (!isLost && host.CheckpointDisk.CanBringBack)
            {
                host.CheckpointDisk.BringBack();
            }

            host.CheckpointDisk.LoseOriginal();
        }
    }

    /// <summary>Copies a node's log or rows while it runs. The copy is restored later.</summary>
    private bool CopyDisk(ActiveFault active, int number)
    {
        active.Node = PickRunning(active.Draws);
        if (active.Node == 0 || _cluster.LogEpochNoted(active.Node) == 0)
        {
            return false;
        }

        var host = _network.HostAt(active.Node);
        if (active.Fault.Kind == FaultKind.LogOlder)
        {
            active.Log = host.LogDisk.Copy();
        }
        else if (!host.CheckpointDisk.IsFixed)
        {
            active.Rows = host.CheckpointDisk.Copy();
        }

        StepLater(number, active.Draws.Between(active.Fault.DurationUs / 4, active.Fault.DurationUs / 2));
        return active.Log is not null || active.Rows is not null;
    }

    /// <summary>Restores the copy once the other disks have all data and the node can detect that the copy is older.
    /// </summary>
    private void RestoreCopy(ActiveFault active, int number)
    {
        var isNoticed = active.Log is null || active.Log.NewestEpoch < _cluster.LogEpochNoted(active.Node);
        if (!isNoticed || !CanLoseLog(active.Node))
        {
            StepLater(number, PollUs);
        }
        else if (active.Log is not null)
        {
            ReplaceLog(active, active.Node, active.Log);
        }
        else
        {
            _network.HostAt(active.Node).Crash(CrashKind.DropAll);
            _network.HostAt(active.Node).CheckpointDisk.Replace(active.Rows!, 0, active);
        }
    }

    private IEnumerable<SimHost> Struck(ActiveFault active) => Enumerable.Range(1, _swarm.NodeCount)
        .Where(node => (active.Other & (1 << node)) != 0).Select(_network.HostAt);
}
