using TimeMachine.Core.Calls;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Simulation.Nodes;

/// <content>What the keeper and a planned stop ask of the node.</content>
public sealed partial class SimNode
{
    /// <summary>The loop of the present process, even while it is frozen; null while the node is down.</summary>
    internal NodeLoop? Loop => _loop;

    /// <summary>The node's name in the plan.</summary>
    internal string Name => $"n{Host.Address}";

    internal Kernel.World World => _run.World;

    /// <summary>The plan as the node knows it. Without a <see cref="SimSql"/>, all nodes share one.</summary>
    internal ClusterPlan Plan => _plan;

    /// <summary>Called before a new process opens its disk.</summary>
    internal Action? Opening { get; set; }

    /// <summary>Whether the node is kept down: each new process ends before it opens its disk.</summary>
    internal bool IsKeptDown { get; set; }

    /// <summary>Whether the present process is drained, or in a planned stop.</summary>
    internal bool IsStopping => _loop is { Core.IsLeaving: true };

    /// <summary>Whether a fault has ever wiped or changed the node's disks. A report of a missing log may
    /// reach the keeper when the log is back.</summary>
    internal bool HasDiskFaults => IsDiskTouched || Host.LogDisk.WasReplaced || Host.Incarnation > 1;

    /// <summary>Whether the node has left the plan, and may run on another disk than the one last admitted. The keeper
    /// ignores the reports of such a disk, so its old replicas stay.</summary>
    internal bool MayBeForgotten => Host.LogDisk.WasReplaced && !_plan.Nodes.Contains(Id);

    /// <summary>Begins or continues a planned stop, without a turn.</summary>
    internal void BeginHandovers() => PlannedStop.BeginHandovers(_loop!);

    /// <inheritdoc cref="PlannedStop.TryReturnShares"/>
    internal bool TryReturnShares()
    {
        var isReturned = PlannedStop.TryReturnShares(_loop!);
        Turn();
        return isReturned;
    }

    /// <summary>Proposes the keeper's admissions and retirements. Their responses are not awaited.</summary>
    internal void Propose(List<SystemCommand> commands)
    {
        if (commands.Count > 0)
        {
            commands.ForEach(command => _loop!.Call(++_nextCall, GroupId.System, new SystemCall(command)));
            Turn();
        }
    }

    /// <summary>Deletes a group's old rows. <see cref="KeeperChecker"/> has checked the proof.</summary>
    internal void DeleteKept(GroupId group)
    {
        if (_loop!.ListKept().Contains(group))
        {
            _deletions.OnReplacedElsewhere(group, _core!.Engine.Find(group)?.Self);
            _loop.DeleteKept(group);
            Turn();
        }
    }

    /// <summary>Returns the node's report.</summary>
    internal NodeReport Report() => NodeReports.Of(_loop!, IsStopping);
}
