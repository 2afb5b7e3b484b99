using System.Runtime.CompilerServices;

namespace TimeMachine.Core.Log;

/// <summary>The node log's state for one replica: its live facts and their locations.</summary>
internal sealed class GroupLog(GroupId group, ReplicaId replica)
{
    /// <summary>The epoch of a fact in the open batch. It compares as newer than any segment.</summary>
    public const uint InOpenBatch = uint.MaxValue;

    private readonly List<(LogIndex First, Term Term)> _termRuns = [];
    private readonly List<(LogIndex Index, byte[] Configuration)> _configurations = [];
    private StrongBox<long>? _totalLagBytes;

    /// <summary>The size of the applied entries in a range, as <see cref="UnappliedBytes"/> last added it up.</summary>
    private (LogIndex After, LogIndex Through, long Bytes) _applied;

    public GroupId Group { get; } = group;

    public ReplicaId Replica { get; } = replica;

    public ulong NextSequence { get; set; } = 1;

    /// <summary>Whether recovery or recycling found damage. A damaged replica can only be ended.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>The last index of a damaged log; 0 if it is unknown.</summary>
    public LogIndex DamagedLast { get; private set; }

    /// <summary>The epoch of the Damaged record; 0 if there is none.</summary>
    public uint DamagedEpoch { get; set; }

    public Term Term { get; private set; }

    public ReplicaId Vote { get; private set; }

    public LogIndex Commit { get; private set; }

    /// <summary>The epoch of the last HardState record; 0 if there is none.</summary>
    public uint HardStateEpoch { get; set; }

    public bool HasHardState { get; private set; }

    /// <summary>The epoch of the last GroupStart record with the current base; 0 if there is none.</summary>
    public uint StartEpoch { get; set; }

    /// <summary>The index before the first kept entry.</summary>
    public LogIndex BaseIndex { get; private set; }

    public Term BaseTerm { get; private set; }

    public byte[] BaseConfiguration { get; private set; } = [];

    /// <summary>The size of the largest configuration that a checkpoint could make the base configuration.</summary>
    public int ConfigurationBytesMax
    {
        get
        {
            var bytes = BaseConfiguration.Length;
            foreach (var (_, configuration) in _configurations)
            {
                bytes = Math.Max(bytes, configuration.Length);
            }

            return bytes;
        }
    }

    public EntryTable Entries { get; } = new();

    /// <summary>The entries up to here are in a durable checkpoint.</summary>
    public LogIndex Checkpoint { get; private set; }

    /// <summary>The size of the entries after the checkpoint.</summary>
    public long LagBytes { get; private set; }

    /// <summary>Keeps this replica's <see cref="LagBytes"/> in a sum from now on; null takes them out of it. The sum
    /// is read for every appended entry, so it is not computed from all replicas.</summary>
    public void CountIn(StrongBox<long>? totalLagBytes)
    {
        _totalLagBytes?.Value -= LagBytes;
        _totalLagBytes = totalLagBytes;
        _totalLagBytes?.Value += LagBytes;
    }

    /// <summary>Returns the size of the entries after the applied index, which must not fall between calls. Each call
    /// visits only the entries that were applied since the last call or checkpoint.</summary>
    public long UnappliedBytes(LogIndex applied)
    {
        if (_applied.After != Checkpoint)
        {
            _applied = (Checkpoint, Checkpoint, 0);
        }

        while (_applied.Through < applied && _applied.Through < Entries.Last)
        {
            _applied.Through += 1;
            _applied.Bytes += Entries[_applied.Through].Length;
        }

        return LagBytes - _applied.Bytes;
    }

    public void MarkDamaged(LogIndex last)
    {
        IsDamaged = true;
        DamagedLast = last;
    }

    /// <summary>Forgets an entry that cannot be read. The other entries stay, because a repair needs them.</summary>
    public void Lose(LogIndex index)
    {
        AddLag(index > Checkpoint ? -Entries[index].Length : 0);
        Entries[index] = default;
        if (!IsDamaged)
        {
            MarkDamaged(Entries.Last);
        }
    }

    public void SetHardState(Term term, ReplicaId vote, LogIndex commit)
    {
        Term = term;
        Vote = vote;
        Commit = commit;
        HasHardState = true;
        HardStateEpoch = InOpenBatch;
    }

    /// <summary>Discards all entries and restarts after a base that a checkpoint covers.</summary>
    public void Restart(LogIndex baseIndex, Term baseTerm, ReadOnlySpan<byte> configuration)
    {
        BaseIndex = baseIndex;
        BaseTerm = baseTerm;
        BaseConfiguration = configuration.ToArray();
        Checkpoint = baseIndex;
        AddLag(-LagBytes);
        Entries.Reset(baseIndex + 1);
        _termRuns.Clear();
        _configurations.Clear();
        StartEpoch = InOpenBatch;
    }

    /// <summary>Appends an entry, replacing all entries from its index on.</summary>
    public void Append(LogIndex index, Term term, EntrySpot spot)
    {
        TruncateFrom(index);
        Entries.Append(spot);
        AddLag(spot.Length);
        if (_termRuns.Count == 0 || _termRuns[^1].Term != term)
        {
            _termRuns.Add((index, term));
        }
    }

    public void AddConfiguration(LogIndex index, ReadOnlySpan<byte> configuration) =>
        _configurations.Add((index, configuration.ToArray()));

    /// <summary>Moves the checkpoint forward; an older one has no effect.</summary>
    public void SetCheckpoint(LogIndex checkpoint)
    {
        for (var index = Checkpoint + 1; index <= checkpoint; index += 1)
        {
            AddLag(-Entries[index].Length);
        }

        if (checkpoint > Checkpoint)
        {
            Checkpoint = checkpoint;
        }
    }

    /// <summary>Drops the entries up to a checkpointed index. The GroupStart record must then be rewritten.</summary>
    public void MoveBase(LogIndex index)
    {
        Invariant.Require(index > BaseIndex && index <= Checkpoint);
        BaseTerm = TermAt(index);
        BaseIndex = index;
        Entries.DropThrough(index);
        while (_configurations.Count > 0 && _configurations[0].Index <= index)
        {
            BaseConfiguration = _configurations[0].Configuration;
            _configurations.RemoveAt(0);
        }

        while (_termRuns.Count > 1 && _termRuns[1].First <= index + 1)
        {
            _termRuns.RemoveAt(0);
        }

        StartEpoch = 0;
    }

    public Term TermAt(LogIndex index)
    {
        Invariant.Require(index >= BaseIndex && index <= Entries.Last);
        if (index == BaseIndex)
        {
            return BaseTerm;
        }

        var run = _termRuns.Count - 1;
        while (_termRuns[run].First > index)
        {
            run--;
        }

        return _termRuns[run].Term;
    }

    private void AddLag(long bytes)
    {
        LagBytes += bytes;
        _totalLagBytes?.Value += bytes;
    }

    private void TruncateFrom(LogIndex index)
    {
        Invariant.Require(index > BaseIndex && index <= Entries.Last + 1);
        Invariant.Require(index > Checkpoint);
        for (var dropped = index; dropped <= Entries.Last; dropped += 1)
        {
            AddLag(-Entries[dropped].Length);
        }

        Entries.TruncateFrom(index);
        while (_configurations.Count > 0 && _configurations[^1].Index >= index)
        {
            _configurations.RemoveAt(_configurations.Count - 1);
        }

        while (_termRuns.Count > 0 && _termRuns[^1].First >= index)
        {
            _termRuns.RemoveAt(_termRuns.Count - 1);
        }
    }
}
