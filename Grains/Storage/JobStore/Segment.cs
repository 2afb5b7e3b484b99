using TimeMachine.Core.Encoding;
using DiskRows = ZoneTree.Segments.IDiskSegment<System.Memory<byte>, System.Memory<byte>>;

namespace TimeMachine.Storage.JobStore;

/// <summary>A sorted, immutable run of rows on disk, with the Bloom filter of its keys.</summary>
internal sealed class Segment(DiskRows rows, KeyFilter keys, long bytes)
{
    private bool _isFilterSaved;

    public DiskRows Rows => rows;

    public KeyFilter Keys => keys;

    /// <summary>The size of its keys and values before compression.</summary>
    public long Bytes => bytes;

    /// <summary>Reads the filter of a stored segment, or rebuilds it if its file is missing or damaged.</summary>
    public static Segment Open(DiskRows rows, TreeFiles files, JobStoreOptions options)
    {
        var reader = new ByteReader(files.ReadFilter(rows.SegmentId));
        var (id, count, bytes) = (reader.I64(), reader.I64(), reader.I64());
        if (KeyFilter.Read(ref reader) is { } saved && reader.AtEnd && (id, count) == (rows.SegmentId, rows.Length))
        {
            return new Segment(rows, saved, bytes) { _isFilterSaved = true };
        }

        var keys = KeyFilter.For(rows.Length, options.FilterBitsPerKey, options.FilterKibMax * 1_024L);
        bytes = 0;
        for (var row = rows.GetSeekableIterator(); row.Next();)
        {
            var key = row.CurrentKey;
            keys.Add(KeyFilter.HashOf(key.Span));
            bytes += key.Length + row.CurrentValue.Length;
        }

        return new Segment(rows, keys, bytes);
    }

    public void SaveFilter(TreeFiles files)
    {
        if (_isFilterSaved)
        {
            return;
        }

        var writer = new ByteWriter();
        writer.I64(rows.SegmentId);
        writer.I64(rows.Length);
        writer.I64(bytes);
        keys.Write(writer);
        files.WriteFilter(rows.SegmentId, writer.Written);
        _isFilterSaved = true;
    }
}
