using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Checkers;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Counts the rows that scans read.</summary>
/// <param name="rows">The rows.</param>
/// <param name="meter">Receives the counts.</param>
/// <param name="checkRead">Called before each read; throws if the rows cannot be read.</param>
internal sealed class MeteredRows(IRowStore rows, TurnMeter meter, Action checkRead) : IRowStore
{
    /// <inheritdoc/>
    public long FreshBytes => rows.FreshBytes;

    /// <inheritdoc/>
    public IRowCache? Cache => rows.Cache;

    /// <inheritdoc/>
    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value)
    {
        checkRead();
        return rows.TryGet(key, out value);
    }

    /// <inheritdoc/>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => rows.Put(key, value);

    /// <inheritdoc/>
    public void Delete(ReadOnlySpan<byte> key) => rows.Delete(key);

    /// <inheritdoc/>
    public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        ArgumentNullException.ThrowIfNull(into);
        checkRead();
        var before = into.Count;
        rows.Scan(from, toExclusive, rowsMax, into);
        meter.Scanned(into.Count - before);
    }

    /// <inheritdoc/>
    public bool ScanPage(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into)
    {
        checkRead();
        var before = into.Count;
        var isCut = rows.ScanPage(from, toExclusive, rowsMax, into);
        meter.Scanned(into.Count - before);
        return isCut;
    }
}
