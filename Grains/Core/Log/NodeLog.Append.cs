using System.Buffers.Binary;

namespace TimeMachine.Core.Log;

public sealed partial class NodeLog
{
    private const int RewriteSlotsReserved = 0;
    private const int VoteBytes = 8;

    /// <summary>Appends an entry, replacing all entries from its index on. The payload is copied. An entry of kind
    /// <see cref="LogFormat.ConfigurationEntryKind"/> is also remembered as a configuration.</summary>
    /// <exception cref="InvariantViolationException">The group is unknown or damaged, or the index is outside
    /// checkpoint + 1 to last + 1.</exception>
    public LogAppendStatus AppendEntry(
        GroupId group, LogIndex index, Term term, byte kind, ReadOnlySpan<byte> payload)
    {
        var log = FindLive(group);
        Invariant.Require(index > log.Checkpoint && index <= log.Entries.Last + 1);
        var header = NewRecord(log, LogRecordKind.Entry) with { Index = index, Term = term, EntryKind = kind };
        var status = TryAdd(header, payload, OrdinarySlotsReserved);
        if (status != LogAppendStatus.Appended)
        {
            return status;
        }

        log.NextSequence++;
        log.Append(index, term, new EntrySpot(0, 0, LogFormat.RecordHeaderBytes + payload.Length));
        if (kind == LogFormat.ConfigurationEntryKind)
        {
            log.AddConfiguration(index, payload);
        }

        return status;
    }

    /// <summary>Appends a replica's term, vote and commit index. Recovery uses the last such record.</summary>
    /// <exception cref="InvariantViolationException">The group is unknown or damaged.</exception>
    public LogAppendStatus AppendHardState(GroupId group, Term term, ReplicaId vote, LogIndex commit)
    {
        var log = FindLive(group);
        var status = AddHardState(log, term, vote, commit, LogRecordOrigin.New);
        if (status == LogAppendStatus.Appended)
        {
            log.SetHardState(term, vote, commit);
        }

        return status;
    }

    /// <summary>Creates a replica with an id that was never used. Its log starts after <paramref name="baseIndex"/>,
    /// which is 0 for an empty log. The encoded configuration at that index is copied.</summary>
    /// <exception cref="InvariantViolationException">The group already has a live or damaged replica, the id is dead,
    /// or the configuration is too long.</exception>
    public LogAppendStatus StartGroup(
        GroupId group, ReplicaId replica, LogIndex baseIndex, Term baseTerm, ReadOnlySpan<byte> configuration)
    {
        Invariant.Require(replica != ReplicaId.None && !IsDead(replica));
        Invariant.Require(!Has(group));
        var log = new GroupLog(group, replica);
        var status = AddStart(log, baseIndex, baseTerm, configuration, LogRecordOrigin.New);
        if (status == LogAppendStatus.Appended)
        {
            log.Restart(baseIndex, baseTerm, configuration);
            Add(log);
        }

        return status;
    }

    /// <summary>Restarts the group's log after a snapshot, which must be installed and durable. The hard state is kept.
    /// The encoded configuration at the snapshot's index is copied.</summary>
    /// <exception cref="InvariantViolationException">The group is unknown or damaged, or the configuration
    /// is too long.</exception>
    public LogAppendStatus RestartGroup(
        GroupId group, LogIndex baseIndex, Term baseTerm, ReadOnlySpan<byte> configuration)
    {
        var log = FindLive(group);
        var status = AddStart(log, baseIndex, baseTerm, configuration, LogRecordOrigin.Restart);
        if (status == LogAppendStatus.Appended)
        {
            log.Restart(baseIndex, baseTerm, configuration);
        }

        return status;
    }

    /// <summary>Ends a live or damaged replica. Its entries are dropped, and its id must never be used again.</summary>
    /// <exception cref="InvariantViolationException">The group has no replica here.</exception>
    public LogAppendStatus EndGroup(GroupId group)
    {
        var log = Find(group);
        var bytesReserved = log.LagBytes > 0 ? 0 : EndBytesReserved;
        if (!HasRoomBesideFacts(_open.PaddedBytesWith(0), bytesReserved))
        {
            return LogAppendStatus.NoSpace;
        }

        var status = TryAdd(NewRecord(log, LogRecordKind.GroupEnd), [], RewriteSlotsReserved);
        if (status == LogAppendStatus.Appended)
        {
            _groups.Remove(group.Value);
            _ordered.Remove(log);
            log.CountIn(null);
            AddDead(new DeadReplica(group, log.Replica, GroupLog.InOpenBatch));
        }

        return status;
    }

    private GroupLog FindLive(GroupId group)
    {
        var log = Find(group);
        Invariant.Require(!log.IsDamaged);
        return log;
    }

    private void AddDead(DeadReplica dead)
    {
        if (dead.Replica == ReplicaId.None || !_deadIds.Add(dead.Replica.Value))
        {
            return;
        }

        _dead.Add(dead);
        if (_dead.Count > _options.DeadReplicasMax)
        {
            _deadIds.Remove(_dead[0].Replica.Value);
            _dead.RemoveAt(0);
        }
    }

    private static RecordHeader NewRecord(GroupLog log, LogRecordKind kind) => new()
    {
        Group = log.Group,
        Replica = log.Replica,
        Kind = kind,
        Sequence = log.NextSequence,
    };

    private LogAppendStatus AddHardState(
        GroupLog log, Term term, ReplicaId vote, LogIndex commit, LogRecordOrigin origin)
    {
        Span<byte> payload = stackalloc byte[VoteBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(payload, vote.Value);
        var header = NewRecord(log, LogRecordKind.HardState) with { Term = term, Index = commit, Origin = origin };
        return TryAddNumbered(log, header, payload);
    }

    private LogAppendStatus AddStart(
        GroupLog log, LogIndex baseIndex, Term baseTerm, ReadOnlySpan<byte> configuration, LogRecordOrigin origin)
    {
        Invariant.Require(configuration.Length <= LogFormat.ConfigurationBytesMax);
        var header = NewRecord(log, LogRecordKind.GroupStart);
        header = header with { Index = baseIndex, Term = baseTerm, Origin = origin };
        return TryAddNumbered(log, header, configuration);
    }

    private LogAppendStatus TryAddNumbered(GroupLog log, in RecordHeader header, ReadOnlySpan<byte> payload)
    {
        var isRewrite = header.Origin == LogRecordOrigin.Rewrite || header.Kind == LogRecordKind.Damaged;
        var status = TryAdd(header, payload, isRewrite ? RewriteSlotsReserved : OrdinarySlotsReserved);
        log.NextSequence += status == LogAppendStatus.Appended ? 1UL : 0;
        return status;
    }

    private LogAppendStatus TryAdd(in RecordHeader header, ReadOnlySpan<byte> payload, int slotsReserved)
    {
        if (payload.Length > _options.PayloadBytesMax)
        {
            return LogAppendStatus.TooLarge;
        }

        var paddedBytes = _open.PaddedBytesWith(payload.Length);
        if (paddedBytes > _options.BatchBytesLimit)
        {
            return LogAppendStatus.BatchFull;
        }

        if (!HasRoomFor(paddedBytes, slotsReserved))
        {
            return LogAppendStatus.NoSpace;
        }

        _open.Add(header with { PayloadLength = payload.Length }, payload);
        return LogAppendStatus.Appended;
    }
}
