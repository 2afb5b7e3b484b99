using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Scrubs, probes and erases the files of an open tree.</summary>
internal sealed class StoreFiles(TreeFiles treeFiles, DiskLevels levels, RowTree rows) : IStoreFiles
{
    public long Bytes => rows.SegmentBytes;

    public ScrubStep Scrub(ScrubPlace from, int bytesMax)
    {
        if (from == default && !treeFiles.IsManifestIntact())
        {
            treeFiles.Shared?.OnBuildingIndex?.Invoke(treeFiles.ManifestPath);
            levels.Turns.Run(levels.CommitAgain, interrupts: false);
        }

        // A merge must not delete the files during the step.
        var retained = levels.Retain();
        try
        {
            var left = retained.Where(segment => from == default || segment.Rows.SegmentId <= from.Segment);
            return Scrub([.. left.OrderByDescending(static segment => segment.Rows.SegmentId)], from, bytesMax);
        }
        finally
        {
            Array.ForEach(retained, static segment => segment.Release());
        }
    }

    public void Probe()
    {
        var retained = levels.Retain();
        try
        {
            if (retained is [var first, ..])
            {
                ReadFirstPage(treeFiles.PathOf(first.Rows.SegmentId, Segment.DataCategory));
            }
        }
        finally
        {
            Array.ForEach(retained, static segment => segment.Release());
        }
    }

    public bool TryErase(PurgeFilter floors)
    {
        var isErased = false;
        try
        {
            levels.Turns.Run(() => isErased = !levels.Turns.IsClosed && EraseInTurn(floors), interrupts: false);
            return isErased;
        }
        catch (OperationCanceledException)
        {
            // The store is being closed.
            return false;
        }
    }

    private void ReadFirstPage(string path)
    {
        using var file = treeFiles.Disk.Open(path, FileOpening.Read);
        file.Evict(0, PageFile.PageBytes);
        file.Read(0, stackalloc byte[PageFile.PageBytes]);
    }

    private bool EraseInTurn(PurgeFilter floors) => rows.TryErase(floors) && !treeFiles.HasReplacedSegments();

    private ScrubStep Scrub(Segment[] segments, ScrubPlace from, int bytesMax)
    {
        var pagesLeft = Math.Max(1L, bytesMax / PageFile.PageBytes);
        var bytes = 0L;
        foreach (var segment in segments)
        {
            var id = segment.Rows.SegmentId;
            var firstPage = id == from.Segment ? from.Offset : 0;
            var pageCount = SegmentCheck.Run(treeFiles, id, firstPage, pagesLeft, segment.Index.Rebuild);
            var readPages = Math.Clamp(pageCount - firstPage, 0, pagesLeft);
            bytes += segment.Bytes * readPages / pageCount;
            pagesLeft -= readPages;
            if (firstPage + readPages < pageCount)
            {
                return new ScrubStep(new ScrubPlace(id, firstPage + readPages), bytes);
            }
        }

        return new ScrubStep(Next: null, bytes);
    }
}
