using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;
using DiskRows = ZoneTree.Segments.IDiskSegment<System.Memory<byte>, System.Memory<byte>>;

namespace TimeMachine.Storage.JobStore;

/// <summary>Opens the segments of a tree. A filter or an index that is missing or damaged is built again.</summary>
internal sealed class SegmentOpener(TreeFiles files, JobStoreOptions options, StoreResources shared)
{
    /// <summary>Saves the filter of a segment that a merge has just written, and opens the segment.</summary>
    public Segment OpenNew(DiskRows rows, KeyFilter keys, long bytes)
    {
        SaveFilter(rows, keys, bytes);
        return Open(rows, keys);
    }

    public Segment Open(DiskRows rows, KeyFilter? keys = null)
    {
        var data = files.OpenBlocks(rows.SegmentId, Segment.DataCategory);
        try
        {
            List<byte> unsaved = [];
            var segment = new Segment(shared.Indexes)
            {
                Rows = rows,
                Data = new CachedFile(data, shared, credit: 1),
                Keys = keys ?? ReadFilter(rows, data.Length) ?? BuildFilter(rows, data.Length),
                Index = TryReadIndex(rows, data) ?? BuildIndex(rows, data, unsaved),
                UnsavedIndexBytes = unsaved.Capacity,
            };
            segment.Index.Build = () => BuildIndex(rows, data, unsaved: []);
            shared.Indexes.Add(segment);
            return segment;
        }
        catch (Exception)
        {
            data.Dispose();
            throw;
        }
        finally
        {
            rows.ReleaseReadBuffers(long.MaxValue);
        }
    }

    private KeyFilter? ReadFilter(DiskRows rows, long bytes)
    {
        var reader = new ByteReader(files.ReadFilter(rows.SegmentId));
        var isOfRows = reader.I64() == rows.SegmentId && reader.I64() == rows.Length && reader.I64() == bytes;
        var keys = KeyFilter.Read(ref reader);
        return isOfRows && reader.AtEnd ? keys : null;
    }

    private KeyFilter BuildFilter(DiskRows rows, long bytes)
    {
        var keys = KeyFilter.For(rows.Length, options.FilterBitsPerKey, options.FilterKibMax * 1_024L);
        for (var row = rows.GetSeekableIterator(); row.Next();)
        {
            keys.Add(KeyFilter.HashOf(row.CurrentKey.Span));
            IdPrefixes.AddTo(keys, row.CurrentKey.Span);
        }

        try
        {
            SaveFilter(rows, keys, bytes);
            return keys;
        }
        catch (StorageFullException)
        {
            // The next start builds it again.
            return keys;
        }
    }

    private void SaveFilter(DiskRows rows, KeyFilter keys, long bytes)
    {
        const int HeadBytes = 64;
        var writer = new ByteWriter(HeadBytes + (int)keys.Bytes);
        writer.I64(rows.SegmentId);
        writer.I64(rows.Length);
        writer.I64(bytes);
        keys.Write(writer);
        files.WriteFilter(rows.SegmentId, writer.Written);
    }

    /// <returns>Null if the file is missing or damaged.</returns>
    private SegmentIndex? TryReadIndex(DiskRows rows, BlockFile data)
    {
        try
        {
            return ReadIndex(files.OpenBlocks(rows.SegmentId, SegmentIndex.Category), rows, data);
        }
        catch (StoreDamagedException)
        {
            return null;
        }
    }

    private SegmentIndex ReadIndex(BlockFile file, DiskRows rows, BlockFile data) =>
        SegmentIndex.Open(file, (rows.SegmentId, rows.Length, data.Length), shared);

    private SegmentIndex BuildIndex(DiskRows rows, BlockFile data, List<byte> unsaved)
    {
        shared.OnBuildingIndex?.Invoke(files.PathOf(rows.SegmentId, SegmentIndex.Category));
        try
        {
            files.ReplaceIndex(rows.SegmentId, file => WriteIndex(file, rows, data));
            return ReadIndex(files.OpenBlocks(rows.SegmentId, SegmentIndex.Category), rows, data);
        }
        catch (StorageFullException)
        {
            // A node must start on a full disk, because only its deliveries and cancels can free space.
            var file = new PageFile(new MemoryFile($"the index of segment {rows.SegmentId}", unsaved));
            WriteIndex(file, rows, data);
            unsaved.TrimExcess();
            return ReadIndex(BlockFile.Open(file), rows, data);
        }
    }

    /// <summary>Reads the files itself, because only a merge may use ZoneTree's view of them.</summary>
    private void WriteIndex(PageFile file, DiskRows rows, BlockFile data)
    {
        using var index = new IndexWriter(file, data.BlockBytes, options.SparseStep);
        using var head = new MergeDevice(files, rows.SegmentId, Segment.HeadCategory);
        using var keys = new MergeDevice(files, rows.SegmentId, Segment.DataCategory);
        for (var row = 0L; row < rows.Length; row++)
        {
            var span = RowSpan.FromHead(head.GetBytes(row * RowSpan.HeadBytes, RowSpan.HeadBytes).Span)
                ?? throw new StoreDamagedException($"the head of segment {rows.SegmentId} has a malformed entry");
            index.Add(keys.GetBytes(span.Offset, span.KeyBytes).Span, span.StoredBytes);
        }

        index.Finish(rows.SegmentId);
    }
}
