using System.Buffers.Binary;

namespace TimeMachine.Core.Log;

/// <summary>Rebuilds one group from its records, in log order.</summary>
/// <remarks>A <i>gap</i> is a run of lost records. It leaves the vote and the end of the log unknown, until later
/// records state them again. GroupRecovery.Cover.cs decides whether anything that was lost is still needed.</remarks>
internal sealed partial class GroupRecovery(GroupId group)
{
    private readonly FoundEntries _entries = new();
    private ulong _lastSequence;
    private ushort _gapCount;
    private bool _isSuspect;
    private bool _isSequenceVoid;
    private bool _isDamaged;
    private bool _isEndUnknown;
    private bool _isVoteUnknown;
    private bool _hasStart;
    private bool _hasHardState;
    private uint _startEpoch;
    private uint _hardStateEpoch;
    private uint _damagedEpoch;

    /// <summary>The last entry according to a roll call after the latest gap.</summary>
    private (LogIndex Index, Term Term) _statedEnd;

    /// <summary>The intact entries before a lost segment. Only a repair may use them.</summary>
    private List<LogEntry> _detached = [];

    /// <summary>The replica of the latest record.</summary>
    public ReplicaId Replica { get; private set; }

    private RecoveredGroup Facts { get; set; } = new(group, ReplicaId.None, GroupCondition.Ok);

    /// <summary>Marks the replica as permanently damaged. Only a new replica repairs that.</summary>
    public void MarkDamaged() => _isDamaged = true;

    /// <summary>Records were lost that may be this group's. The number of its next record shows whether they were.
    /// </summary>
    public void MarkSuspect() => _isSuspect = true;

    /// <summary>Forgets all but the replica's id. The records before a lost segment prove nothing, because they may
    /// belong to a tail that was cut.</summary>
    public void LoseSegment()
    {
        _detached = _entries.ListIntact(Facts.BaseIndex).ConvertAll(_entries.Read);
        Reset();
        _isSequenceVoid = true;
        MarkSuspect();
    }

    /// <summary>Replays a record. Its header must be valid, and it must not be a GroupEnd.</summary>
    public void Take(in FoundRecord record, FoundSegment segment)
    {
        var header = record.Header;
        if (header.Kind == LogRecordKind.GroupStart && header.Origin == LogRecordOrigin.New)
        {
            Begin(header);
        }

        CheckContinuity(header);
        var payload = segment.Bytes.Slice(record.Offset + LogFormat.RecordHeaderBytes, header.PayloadLength);
        switch (header.Kind)
        {
            case LogRecordKind.Entry:
                TakeEntry(record, segment);
                break;
            case LogRecordKind.HardState:
                TakeHardState(header, record.IsPayloadGood ? payload.Span : []);
                break;
            case LogRecordKind.GroupStart:
                TakeStart(header, payload, record.IsPayloadGood);
                break;
            case LogRecordKind.Damaged:
                TakeDamageMark(header);
                break;
            default:
                Invariant.Fail("ends are taken elsewhere");
                break;
        }
    }

    public RecoveredGroup Finish(LogCheckpoints? checkpoints = null)
    {
        if (_isSuspect)
        {
            BeginGap();
        }

        var isWhole = _gapCount == 0 && !_isVoteUnknown && _hasStart && _entries.AreIntactAfter(Facts.BaseIndex);
        if (_isDamaged || !isWhole)
        {
            _isDamaged = checkpoints is null || !TryCover(checkpoints);
        }

        if (_isDamaged)
        {
            return new RecoveredGroup(group, Replica, GroupCondition.Damaged)
            {
                Readable = ListReadable(),
                LastIndex = _isEndUnknown ? null : _entries.Last,
            };
        }

        var count = (int)Math.Max(0, _entries.Last - Facts.BaseIndex);
        var entries = new RecoveredEntries(count, at => _entries.Read(Facts.BaseIndex + 1 + at));
        return new RecoveredGroup(group, Replica, GroupCondition.Ok)
        {
            Term = Facts.Term,
            Vote = Facts.Vote,
            Commit = Facts.Commit,
            BaseIndex = Facts.BaseIndex,
            BaseTerm = Facts.BaseTerm,
            BaseConfiguration = Facts.BaseConfiguration,
            Entries = entries,
            Readable = entries,
            LastIndex = _entries.Last,
        };
    }

    /// <summary>Builds the group's state for the running log. Call <see cref="Finish"/> first.</summary>
    public GroupLog ToLog()
    {
        var log = new GroupLog(group, Replica) { NextSequence = _lastSequence + 1 };
        if (_isDamaged)
        {
            KeepReadable(log);
            log.MarkDamaged(_isEndUnknown ? default : _entries.Last);
            log.DamagedEpoch = _damagedEpoch;
            return log;
        }

        log.Restart(Facts.BaseIndex, Facts.BaseTerm, Facts.BaseConfiguration.Span);
        log.StartEpoch = _startEpoch;
        if (_hasHardState)
        {
            log.SetHardState(Facts.Term, Facts.Vote, Facts.Commit);
            log.HardStateEpoch = _hardStateEpoch;
        }

        for (var index = Facts.BaseIndex + 1; index <= _entries.Last; index += 1)
        {
            var found = _entries[index];
            log.Append(index, found.Term, found.Spot);
            if (found.Kind == LogFormat.ConfigurationEntryKind)
            {
                log.AddConfiguration(index, _entries.Read(index).Payload.Span);
            }
        }

        return log;
    }

    /// <summary>The last entries before a lost segment may belong to a tail that was cut. If they seem to join the
    /// later entries without a gap, only an equal term proves that they do.</summary>
    private RecoveredEntries ListReadable()
    {
        var later = _entries.ListIntact(Facts.BaseIndex);
        var join = later.Count > 0 ? (Index: later[0] - 1, _entries[later[0]].Term) : _statedEnd;
        var earlier = _detached.FindAll(entry => entry.Index > Facts.BaseIndex
            && (join == default || entry.Index < join.Index || (entry.Index, entry.Term) == join));
        return new RecoveredEntries(
            earlier.Count + later.Count,
            at => at < earlier.Count ? earlier[at] : _entries.Read(later[at - earlier.Count]));
    }

    // A repair needs these entries. A missing one gets no location, so recycling passes over it.
    private void KeepReadable(GroupLog log)
    {
        var needless = _coveredThrough > Facts.BaseIndex ? _coveredThrough : Facts.BaseIndex;
        foreach (var index in _entries.ListIntact(after: needless))
        {
            var found = _entries[index];
            if (log.Entries.Count == 0 || index - log.Entries.Last > FoundEntries.HoleMax)
            {
                log.Restart(index - 1, found.Term, []);
            }

            while (log.Entries.Last < index - 1)
            {
                log.Append(log.Entries.Last + 1, found.Term, default);
            }

            log.Append(index, found.Term, found.Spot);
        }
    }

    // A new replica makes all earlier records irrelevant, including damaged ones.
    private void Begin(in RecordHeader header)
    {
        Reset();
        _detached = [];
        _gapCount = 0;
        _isDamaged = false;
        _isSuspect = false;
        _isSequenceVoid = false;
        _isEndUnknown = false;
        _isVoteUnknown = false;
        _damagedEpoch = 0;
        Replica = header.Replica;
        _lastSequence = header.Sequence - 1;
    }

    private void Reset()
    {
        _hasStart = false;
        _hasHardState = false;
        _startEpoch = 0;
        _hardStateEpoch = 0;
        Facts = new RecoveredGroup(group, Replica, GroupCondition.Ok);
        _entries.Clear();
    }

    private void CheckContinuity(in RecordHeader header)
    {
        var isFirst = Replica == ReplicaId.None;
        var isComparable = !isFirst && !_isSequenceVoid;
        if (!isFirst && header.Replica != Replica)
        {
            _entries.Clear();
            _detached = [];
            BeginGap();
            MarkDamaged();
        }
        else if (isComparable && header.Sequence <= _lastSequence)
        {
            BeginGap();
            MarkDamaged();
        }
        else if (isComparable ? header.Sequence > _lastSequence + 1 : _isSuspect)
        {
            BeginGap();
        }

        _isSuspect = false;
        _isSequenceVoid = false;
        Replica = header.Replica;
        _lastSequence = header.Sequence;
    }

    private void BeginGap()
    {
        _isDamaged |= _gapCount == ushort.MaxValue;
        _gapCount++;
        _isEndUnknown = true;
        _isVoteUnknown = true;
        _statedEnd = default;
    }

    /// <summary>The payload is empty if it is damaged.</summary>
    private void TakeHardState(in RecordHeader header, ReadOnlySpan<byte> payload)
    {
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(payload, out var vote))
        {
            // A rewritten record only repeats the previous one.
            _isVoteUnknown |= header.Origin != LogRecordOrigin.Rewrite || !_hasHardState;
            Facts.Term = header.Term;
            return;
        }

        Facts.Term = header.Term;
        Facts.Vote = new ReplicaId(vote);
        Facts.Commit = header.Index;
        _hasHardState = true;
        _isVoteUnknown = false;
        _hardStateEpoch = header.Epoch;
        if (_gapCount > 0 && RollCall.TryReadEnd(payload, out var end))
        {
            _statedEnd = end;
            _entries.EndAt(end.Index);
            _isEndUnknown = false;
        }
    }

    private void TakeStart(in RecordHeader header, ReadOnlyMemory<byte> configuration, bool isIntact)
    {
        if (header.Origin == LogRecordOrigin.Restart)
        {
            _entries.Clear();
            _isEndUnknown = false;
        }

        Facts.BaseIndex = header.Index;
        Facts.BaseTerm = header.Term;
        Facts.BaseConfiguration = configuration;
        _hasStart = isIntact;
        _startEpoch = header.Epoch;
        _entries.Reach(header.Index);
    }

    private void TakeDamageMark(in RecordHeader header)
    {
        MarkDamaged();
        _damagedEpoch = header.Epoch;
        _isEndUnknown = header.Index == default;
        _entries.Reach(header.Index);
    }

    private void TakeEntry(in FoundRecord record, FoundSegment segment)
    {
        var header = record.Header;
        var found = new FoundEntry
        {
            Term = header.Term,
            Spot = new EntrySpot(header.Epoch, record.Offset, LogFormat.RecordHeaderBytes + header.PayloadLength),
            Kind = header.EntryKind,
            IsGood = record.IsPayloadGood,
            GapCount = _gapCount,
        };
        if (header.Origin == LogRecordOrigin.Rewrite)
        {
            _entries.Rewrite(header.Index, found, segment);
            return;
        }

        var isNext = _entries.Append(header.Index, found, segment);
        _isDamaged |= !isNext && _gapCount == 0;
        _isEndUnknown = false;
    }
}
