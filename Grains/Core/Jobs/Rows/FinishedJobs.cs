using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>The floors and the sums of a vnode's finished jobs, and the clock of their retention.</summary>
/// <remarks>Format: docs/formats/keyspace.md.</remarks>
internal sealed class FinishedJobs(IRowStore store, RowProbe probe, JobOptions options)
{
    public static readonly byte[] StateKey = [RowSpace.Meta, (byte)'f'];
    private const byte FormatVersion = 1;

    /// <summary>Whether an entry had the rules of 0.4.0 or later. Until then, the sums stay in memory and in the meta
    /// row.</summary>
    private bool _hasRows;

    /// <summary>Delivered, cancelled and expired jobs.</summary>
    public FinishedBuckets Done { get; } = new(store, probe, FinishedBuckets.Done);

    /// <summary>Dead and unknown jobs.</summary>
    public FinishedBuckets Kept { get; } = new(store, probe, FinishedBuckets.Kept);

    public RetentionClock Clock { get; set; }

    public PurgeFilter Floors => new(Done.Floor, Kept.Floor);

    public FinishedSum Total => Done.Total + Kept.Total;

    public long StoredBytes => Done.StoredBytes + Kept.StoredBytes;

    /// <summary>The number of minutes whose sums are in memory.</summary>
    public int RecentCount => Done.Recent.Count + Kept.Recent.Count;

    /// <summary>Probes the rows that <see cref="BeginEntry"/> reads.</summary>
    public void ProbeEntry()
    {
        if (_hasRows)
        {
            Done.ProbeMove(options.RecentMinutesMax);
            Kept.ProbeMove(options.RecentMinutesMax);
        }
    }

    /// <summary>Moves sums from memory to rows. It is called before the commands of each entry.</summary>
    public void BeginEntry(ReplayRules rules)
    {
        _hasRows |= !rules.AreBefore04;
        if (_hasRows)
        {
            Done.MoveToRows(options.RecentMinutesMax);
            Kept.MoveToRows(options.RecentMinutesMax);
        }
    }

    public void WriteCheckpoint()
    {
        if (!_hasRows)
        {
            return;
        }

        var writer = new ByteWriter();
        writer.U8(FormatVersion);
        Clock.Write(writer);
        Done.WriteRowTotals(writer);
        Kept.WriteRowTotals(writer);
        store.Put(StateKey, writer.Written);
    }

    public void Load()
    {
        _hasRows = store.TryGet(StateKey, out var value);
        if (!_hasRows)
        {
            return;
        }

        var reader = new ByteReader(value.Span);
        Invariant.Require(reader.U8() == FormatVersion);
        Clock = RetentionClock.Read(ref reader);
        Done.ReadRowTotals(ref reader);
        Kept.ReadRowTotals(ref reader);
        Invariant.Require(reader.AtEnd);
    }
}
