using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Loop;

/// <summary>Removes the bytes of replaced and deleted rows from a node's files. Merges and recycling do that only as
/// new writes require it.</summary>
/// <remarks>A pass erases everything that was removed before it began. A row that is removed just after that waits for
/// the end of the next pass, so the period is half of the promised time. A quarter is for the copies of that row, see
/// <see cref="Leftovers"/>, and the rest for the pass itself.</remarks>
internal sealed class Eraser(
    NodeLoop loop, LoopPorts ports, ScrubOptions options, long checkpointMs, LogRenewal renewal)
    : DiskPass(loop, ports, "erasure", options.ErasureMs / 2)
{
    /// <summary>The pauses between the stores add up to at most the period divided by this number.</summary>
    private const int PausesPart = 4;

    /// <summary>The last applied entry of each group when the pass began or the node resumed it.</summary>
    private Dictionary<GroupId, LogIndex>? _applied;

    /// <summary>The groups that had an operation at that time which should have been forgotten.</summary>
    private HashSet<GroupId> _overdue = [];

    /// <summary>The sum of the waits for a checkpoint. A pause of the machine does not count, because the checkpoint
    /// pauses too.</summary>
    private long _waitedMs;

    private bool _hasBegunRenewal;

    protected override void OnBegun() => _applied = null;

    protected override void VisitStore(GroupReplica replica, IStoreFiles files)
    {
        if (_applied is null)
        {
            _applied = Loop.Core.Replicas.ToDictionary(static each => each.Group, static each => each.Point.Index);
            _overdue = [.. Loop.Core.Replicas.Where(HasOverdueOperation).Select(static each => each.Group)];
        }

        // A merge must not use floors that a crash could undo. Without any, it uses those of the last checkpoint.
        var checkpoint = Loop.CheckpointOf(replica.Group);
        var isAllDurable = checkpoint == replica.Point.Index;
        if (!isAllDurable && checkpoint <= _applied.GetValueOrDefault(replica.Group))
        {
            WaitForCheckpoint();
            return;
        }

        _waitedMs = 0;
        var floors = isAllDurable && replica.Machine is JobStateMachine jobs ? jobs.PurgeFilter : default;
        Action end = _overdue.Contains(replica.Group) ? EndOverdueStore : EndStore;
        Ports.Background.Run(BackgroundKind.Merges, () => RunOnStore(replica.Group, files, () =>
            files.TryErase(floors) ? end : () => Fail("a snapshot or a failed checkpoint still uses its files")));
    }

    protected override void VisitLog()
    {
        if (!_hasBegunRenewal && Loop.Core.Engine.Groups.Any(static raft => raft.LacksRows))
        {
            // The pass has not visited the damaged store.
            Fail("a damaged replica keeps its files and its entries until it is repaired");
            return;
        }

        if (!_hasBegunRenewal)
        {
            _hasBegunRenewal = true;
            renewal.Begin();
        }

        if (renewal.IsRunning)
        {
            Wait();
            return;
        }

        _hasBegunRenewal = false;
        if (renewal.Failure is { } reason)
        {
            Fail(reason);
        }
        else
        {
            Continue(next: null, Loop.Now);
        }
    }

    private void WaitForCheckpoint()
    {
        if (_waitedMs < checkpointMs)
        {
            _waitedMs += WaitMs;
            Wait();
            return;
        }

        _waitedMs = 0;
        Skip("no checkpoint has ended in time");
    }

    private bool HasOverdueOperation(GroupReplica replica)
    {
        var claimedUntil = Ports.Clock.Sample().Wall - (Loop.Now - Progress.BegunAt) - options.CopyLagMs;
        return replica.Machine is JobStateMachine jobs
            && jobs.Operations.All.Any(row => !row.NeedsSteps && row.FinishedAt < claimedUntil);
    }

    /// <summary>The store is merged, but the pass must not count.</summary>
    private void EndOverdueStore() => Skip("it still has an old bulk operation");

    private void EndStore() => Continue(next: null, Loop.Now + (PeriodMs / PausesPart / Loop.Core.Replicas.Count));
}
