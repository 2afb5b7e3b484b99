using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Disk;

namespace TimeMachine.Simulation.Nodes;

/// <content>Passing errors of the disks, and the replicas that the node gives up.</content>
public sealed partial class SimNode
{
    /// <summary>On one node in this many, the first snapshot fails.</summary>
    private const ulong FailedSnapshotEvery = 4;

    private DeletionChecker _deletions = null!;

    /// <inheritdoc/>
    public void OnLost(ReplicaLoss loss)
    {
        ArgumentNullException.ThrowIfNull(loss);
        var (group, replica) = (loss.Group, loss.Replica);
        if (!IsDiskTouched && !Cold.WasDamaged(group))
        {
            _run.World.Violate("lost-without-cause", $"no fault touched the disks of node {Id}, which gives up replica "
                + $"{replica} of group {group}");
        }

        if (loss.Repair != ReplicaRepair.FromSnapshot)
        {
            _deletions.OnLost(replica);
        }

        _run.World.Trace($"node {Id} lost replica {replica} of group {group}: {loss.Repair}, {loss.Reason}");
        if (loss.Repair == ReplicaRepair.FromLog)
        {
            return;
        }

        Lost.Add((group, replica));
        _lostAtUs = _run.World.NowUs;
        if (!Identity.Owns(replica))
        {
            // The others are dead once the record of their end is synced. A crash before that may bring them back.
            _observer.Raft.ReplicaDied(group, replica);
        }

        _run.World.Count(NodeCounters.ReplicasLost);
    }

    /// <inheritdoc/>
    public void OnReplaced(GroupId group) => _run.World.Count(NodeCounters.ReplicasReplaced);

    /// <inheritdoc/>
    public void OnDiskError(GroupId group, Exception failure) => _run.World.Count(NodeCounters.ErrorsSurvived);

    private FailingRowDisk Watch(ISimRowDisk rows)
    {
        _deletions = new DeletionChecker((rule, text) => _run.World.Violate(rule, $"node {Id}: {text}"));
        return new(rows, Host.DiskErrors, _deletions, () => _loop is not null && !_background.IsWorking)
        {
            Installs = new InstallChecker(_run.World.Violate, group => _background.OnSnapshotArrived(group)),
            Cold = new ColdFiles(_run.World, Host, rows, _run.Swarm.SpansMonths),
            Violate = _run.World.Violate,
            FailsNextSnapshot = (_run.World.Seed + (ulong)Host.Address) % FailedSnapshotEvery == 0,
        };
    }

    /// <summary>Runs the product's code. An error that it does not handle ends the process, as on a machine.</summary>
    /// <returns>False if that happened.</returns>
    internal bool TryRun(Action product)
    {
        Host.DiskErrors.IsArmed = true;
        try
        {
            product();
            return true;
        }
        catch (IOException error) when (PassingErrorException.Caused(error))
        {
            _run.World.Trace($"node {Id} ends: {error.Message}");
            _run.World.Count(NodeCounters.ErrorsFatal);
            _background.Abandon();
            Host.Die();
            return false;
        }
        finally
        {
            Host.DiskErrors.IsArmed = false;
        }
    }
}
