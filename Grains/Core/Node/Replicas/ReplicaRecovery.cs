using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>The decision about a replica that recovery found in the log.</summary>
public enum ReplicaVerdict : byte
{
    /// <summary>Open the replica. It catches up by replaying its log, and from its peers.</summary>
    Open = 1,

    /// <summary>The log is damaged. The id is dead, and only a new replica may replace it.</summary>
    Retire = 2,

    /// <summary>The log is intact, but the store is damaged or ends before the log begins.</summary>
    LacksRows = 3,
}

/// <summary>The state of one replica, recovered from the log and its store.</summary>
/// <param name="Verdict">Whether to open it.</param>
/// <param name="Start">Its initial Raft state; default if it is retired.</param>
/// <param name="Point">The last entry that its store includes.</param>
/// <param name="MustRestartLog">Whether the store holds a snapshot that the log has not recorded yet.</param>
public readonly record struct RecoveredReplica(
    ReplicaVerdict Verdict, RaftStart Start, AppliedPoint Point, bool MustRestartLog);

/// <summary>
/// Reconciles a group's log with its store after a restart. The store is at its last finished checkpoint, and the log
/// must hold every later entry. Only a snapshot may be ahead of the log, if the node crashed before the log recorded
/// its installation. The snapshot is then kept, and the log restarts after it.
/// </summary>
/// <remarks>A replica applies only entries that are synced on its disk. So if its own applied entries or its stored
/// commit index are ahead of its log, the disk has lost part of the log.</remarks>
public static class ReplicaRecovery
{
    /// <summary>Decides whether a replica can be opened. <paramref name="store"/> is at its last checkpoint; it is null
    /// if the replica has no checkpoint or the store is damaged.</summary>
    /// <remarks>The newest unapplied entries stay in memory, up to <paramref name="keptBytesMax"/>.</remarks>
    public static RecoveredReplica Judge(
        RecoveredGroup group, IRowStore? store, PayloadArena arena, long keptBytesMax = long.MaxValue)
    {
        if (group.Status != GroupCondition.Ok
            || !Configuration.TryDecode(group.BaseConfiguration.Span, out var configuration))
        {
            return Retired();
        }

        var point = new AppliedPoint(default, default, configuration, ReplicaId.None);
        if (store is not null && !AppliedPoint.TryRead(store, out point))
        {
            return Retired();
        }

        var lacksRows = point.Index < group.BaseIndex;
        if (lacksRows)
        {
            point = new AppliedPoint(group.BaseIndex, group.BaseTerm, configuration, ReplicaId.None);
        }

        var log = BuildLog(group, configuration, LastEvicted(group, point.Index, keptBytesMax), arena);
        var mustRestart = !log.Matches(point.Index, point.Term);
        if ((mustRestart && point.AppliedBy == group.Replica)
            || (group.Commit > log.LastIndex && group.Commit > point.Index))
        {
            return Retired();
        }

        if (mustRestart)
        {
            log.Restore(point.Index, point.Term, point.Configuration);
        }

        var start = new RaftStart
        {
            Group = group.Group,
            Self = group.Replica,
            HardState = new HardState(group.Term, group.Vote, group.Commit),
            Log = log,
            Arena = arena,
            Applied = point.Index,
        };
        var verdict = lacksRows ? ReplicaVerdict.LacksRows : ReplicaVerdict.Open;
        return new RecoveredReplica(verdict, start, point, mustRestart);
    }

    private static RecoveredReplica Retired() => new(ReplicaVerdict.Retire, default, default, MustRestartLog: false);

    /// <summary>Entries up to the result are read from disk if a peer or the state machine needs them.</summary>
    private static LogIndex LastEvicted(RecoveredGroup group, LogIndex applied, long bytesLeft)
    {
        for (var i = group.Entries.Count - 1; i >= 0 && group.Entries[i].Index > applied; i--)
        {
            bytesLeft -= group.Entries[i].Payload.Length;
            if (bytesLeft < 0)
            {
                return group.Entries[i].Index;
            }
        }

        return applied;
    }

    private static RaftLog BuildLog(
        RecoveredGroup group, Configuration configuration, LogIndex lastEvicted, PayloadArena arena)
    {
        var log = new RaftLog(arena, group.BaseIndex, group.BaseTerm, configuration);
        foreach (var entry in group.Entries)
        {
            if (entry.Index <= lastEvicted)
            {
                // Touching a payload would bring its page of the log back into memory.
                var kind = (EntryKind)entry.Kind;
                log.AppendEvicted(entry.Term, kind, kind == EntryKind.Configuration ? entry.Payload.Span : []);
            }
            else
            {
                log.Append(entry.Term, (EntryKind)entry.Kind, entry.Payload.Span);
            }
        }

        return log;
    }
}
