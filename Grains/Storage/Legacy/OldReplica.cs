using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Legacy;

/// <summary>Converts one replica. Its id, term, vote and entries stay, so Raft continues as after a restart. Only the
/// entries that its checkpoint covers are left out.</summary>
internal sealed class OldReplica(RecoveredGroup group, RowDisk newRows, OldSystemEntry system, long freshBytesMax)
{
    private const int RowsPerReport = 10_000;
    private AppliedPoint? _point;
    private IOldState? _state;
    private int _entryCount;

    public RecoveredGroup Group => group;

    /// <summary>Writes the old checkpoint into a new store, and reports the number of rows as it goes.</summary>
    public void ConvertRows(IEnumerable<StoredRow> oldRows, Action<int> onRows)
    {
        using var store = newRows.Open(group.Group, group.Replica);
        IOldState state = group.Group.IsSystem ? new OldSystemState(store.Rows, system) : new OldJobState(store.Rows);
        var rowCount = 0;
        foreach (var (key, value) in oldRows)
        {
            if (key.Span is [0, (byte)'@'])
            {
                _point = ReadPoint(value.Span);
                continue;
            }

            state.Add(key.Span, value);
            if (store.Rows.FreshBytes >= freshBytesMax)
            {
                Flush(store);
            }

            if (++rowCount == RowsPerReport)
            {
                onRows(rowCount);
                rowCount = 0;
            }
        }

        var applied = state.Finish();
        if (applied != (_point?.Index ?? default) || applied < group.BaseIndex)
        {
            throw new InvalidDataException("its job store is missing, or older than its log");
        }

        if (_point is { } point)
        {
            point.Write(store.Rows);
            Flush(store);
            _state = state;
        }

        onRows(rowCount);
    }

    /// <summary>Writes the replica's part of the new log. Call it after <see cref="ConvertRows"/>.</summary>
    public void ConvertLog(NewLog log)
    {
        var (index, term) = (_point?.Index ?? group.BaseIndex, _point?.Term ?? group.BaseTerm);
        var configuration = _point?.Configuration.Encode() ?? group.BaseConfiguration.ToArray();
        log.Add(to => to.StartGroup(group.Group, group.Replica, index, term, configuration));

        // If the store holds a snapshot that the log has not recorded, the snapshot replaces the whole log.
        var continues = (index, term) == (group.BaseIndex, group.BaseTerm)
            || group.Entries.Any(entry => (entry.Index, entry.Term) == (index, term));
        foreach (var entry in group.Entries.Where(entry => continues && entry.Index > index))
        {
            var payload = (EntryKind)entry.Kind != EntryKind.Commands ? entry.Payload.ToArray()
                : group.Group.IsSystem ? system.Convert(entry.Payload)
                : OldJobEntry.Convert(entry.Payload);
            log.Add(to => to.AppendEntry(group.Group, entry.Index, entry.Term, entry.Kind, payload));
            _entryCount++;
        }

        log.Add(to => to.AppendHardState(group.Group, group.Term, group.Vote, group.Commit));
    }

    /// <summary>Reads the new store and judges it with the new log, as a starting node does.</summary>
    public void Verify(RecoveredGroup? converted)
    {
        using var store = newRows.Open(group.Group, group.Replica);
        var isWhole = converted is not null
            && (converted.Replica, converted.Term, converted.Vote) == (group.Replica, group.Term, group.Vote)
            && converted.Entries.Count == _entryCount
            && _state?.IsEqualTo(store.Rows) != false
            && ReplicaRecovery.Judge(converted, _point is null ? null : store.Rows, new PayloadArena())
                is { Verdict: ReplicaVerdict.Open, MustRestartLog: false };
        if (!isWhole)
        {
            throw new InvalidDataException("its converted files do not read back as they were written");
        }
    }

    private static void Flush(Core.Loop.IReplicaStore store)
    {
        store.BeginCheckpoint(default, default, long.MaxValue);
        store.RunCheckpoint();
        store.EndCheckpoint();
    }

    private static AppliedPoint ReadPoint(ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(value);
        reader.Closed(OldFields.Version, OldFields.Version);
        var (index, term) = (new LogIndex(reader.I64()), new Term(reader.I64()));
        return Configuration.TryDecode(reader.Bytes(), out var configuration) && reader.AtEnd
            ? new AppliedPoint(index, term, configuration, ReplicaId.None)
            : throw OldFields.Malformed("the position of its checkpoint");
    }
}
