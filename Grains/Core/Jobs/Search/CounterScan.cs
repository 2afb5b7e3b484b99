using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>Reads the counters of a range of keys, a limited number of rows at a time.</summary>
internal sealed class CounterScan(IRowStore store, JobTable jobs, byte[] from, byte[] toExclusive)
{
    private const int RowsMax = 256;
    private byte[] _previous = from;
    private byte[] _from = from;

    public bool IsAtEnd { get; private set; }

    /// <summary>Scans the counters by collection if the filter names one, and otherwise those by route.</summary>
    public static CounterScan Of(IRowStore store, JobTable jobs, JobFilter filter)
    {
        var kind = filter.Collection.Length > 0 ? JobCounters.ByCollection : JobCounters.ByRoute;
        byte[] prefix =
        [
            RowSpace.Counters, kind, .. RowKeys.Part(filter.Database), .. RowKeys.Part(filter.Collection),
            .. RowKeys.Part(filter.Route.IsEmpty ? "" : filter.Route.Id),
        ];
        return new CounterScan(store, jobs, prefix, RowKeys.After(prefix));
    }

    /// <summary>Returns the state that a counter by route or by collection counts.</summary>
    public static JobState StateOf(in StoredRow row) => (JobState)row.Key.Span[^1];

    /// <summary>Returns the next rows. There are none while expired jobs still have to be subtracted, or if the
    /// probe misses.</summary>
    public List<StoredRow> Read()
    {
        var rows = new List<StoredRow>();
        _previous = _from;
        if (jobs.Index.Counters.Expire(jobs.Floors, RowsMax / 4) && jobs.Index.Counters.TryFlush()
            && jobs.Probe.HasPage(_from, toExclusive, RowsMax))
        {
            store.Scan(_from, toExclusive, RowsMax, rows);
            IsAtEnd = rows.Count < RowsMax;
            _from = IsAtEnd ? toExclusive : [.. rows[^1].Key.Span, 0];
        }

        return rows;
    }

    /// <summary>Visits each open claim whose job is counted in a row of the last <see cref="Read"/>. The scan must be
    /// by route or by collection.</summary>
    public void ForEachClaimRead(Action<OpenClaim> visit)
    {
        const int UsualKeyBytes = 64;
        ByteWriter? writer = null;
        foreach (var claim in jobs.Claims)
        {
            var key = KeyOf(claim, writer ??= new ByteWriter(UsualKeyBytes));
            if (key.SequenceCompareTo(_previous) >= 0 && key.SequenceCompareTo(_from) < 0)
            {
                visit(claim);
            }
        }
    }

    /// <summary>Returns the key of the counter that counts a claim's job.</summary>
    private ReadOnlySpan<byte> KeyOf(OpenClaim claim, ByteWriter writer)
    {
        var job = claim.Key.Bytes;
        var namesEnd = _from[1] == JobCounters.ByRoute ? job.IndexOf((byte)0) : job.LastIndexOf((byte)0);
        writer.Clear();
        writer.U8(RowSpace.Counters);
        writer.U8(_from[1]);
        writer.Raw(job[..(namesEnd + 1)]);
        writer.Raw(claim.Route.IdBytes);
        writer.U8(0);
        writer.U8((byte)claim.RowState);
        return writer.Written;
    }
}
