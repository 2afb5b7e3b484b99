using TimeMachine.Core.Replication;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>A new store that writes its rows to disk whenever they fill a fixed amount of memory.</summary>
internal sealed class SpillingStore(ReplicaStore store, long freshBytesMax) : IRowStore, IDisposable
{
    public long FreshBytes => store.Rows.FreshBytes;

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlyMemory<byte> value) => store.Rows.TryGet(key, out value);

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        store.Rows.Put(key, value);
        if (FreshBytes >= freshBytesMax)
        {
            Flush();
        }
    }

    public void Delete(ReadOnlySpan<byte> key) => store.Rows.Delete(key);

    public void Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into) =>
        store.Rows.Scan(from, toExclusive, rowsMax, into);

    public bool ScanPage(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive, int rowsMax, List<StoredRow> into) =>
        store.Rows.ScanPage(from, toExclusive, rowsMax, into);

    public void Flush()
    {
        store.Rows.Freeze();
        store.Rows.Merge();
    }

    public void Dispose() => store.Dispose();
}
