using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Verifies the pages of one segment's files, which it numbers consecutively. It changes nothing.</summary>
/// <remarks>The Bloom filter is left out, and so is an index that is missing. Each start verifies or rebuilds them.
/// </remarks>
internal static class SegmentCheck
{
    private const int PagesPerRead = 64;

    /// <summary>Reads up to <paramref name="pagesMax"/> pages from the disk.</summary>
    /// <param name="tree">The segment's tree.</param>
    /// <param name="segment">The segment's id.</param>
    /// <param name="firstPage">The first page to read.</param>
    /// <param name="pagesMax">The most pages to read.</param>
    /// <param name="onIndexDamaged">Handles a damaged index. If it is null, that counts as damage of the store.</param>
    /// <returns>The number of pages that the segment has.</returns>
    /// <exception cref="StoreDamagedException">A file is damaged or missing.</exception>
    public static long Run(TreeFiles tree, long segment, long firstPage, long pagesMax, Action? onIndexDamaged = null)
    {
        var endPage = firstPage + pagesMax;
        var pageCount = Check(tree, tree.PathOf(segment, Segment.HeadCategory), firstPage, endPage);
        var data = tree.PathOf(segment, Segment.DataCategory);
        pageCount += Check(tree, data, firstPage - pageCount, endPage - pageCount);
        try
        {
            var index = tree.PathOf(segment, SegmentIndex.Category);
            var hasIndex = tree.Disk.FileExists(index);
            return pageCount + (hasIndex ? Check(tree, index, firstPage - pageCount, endPage - pageCount) : 0);
        }
        catch (StoreDamagedException) when (onIndexDamaged is not null)
        {
            onIndexDamaged();
            return pageCount;
        }
    }

    /// <summary>Verifies those pages of a range that a file has, and returns the number of all its pages.</summary>
    private static long Check(TreeFiles tree, string path, long firstPage, long endPage)
    {
        using var file = tree.Disk.FileExists(path)
            ? tree.Disk.Open(path, FileOpening.Read)
            : throw new StoreDamagedException($"'{path}' does not exist");

        // An empty file counts as one page, so that a step finds it.
        var pageCount = Math.Max(1, (file.Length + PageFile.PageBytes - 1) / PageFile.PageBytes);
        var from = Math.Max(0, firstPage);
        var end = Math.Min(pageCount, endPage);
        if (from >= end)
        {
            return pageCount;
        }

        file.Evict(from * PageFile.PageBytes, (end - from) * PageFile.PageBytes);
        var pages = tree.PagesOf(file, path);
        pages.FixLength();
        using var buffer = new PooledBytes();
        for (var page = from; page < end; page += PagesPerRead)
        {
            var count = (int)Math.Min(PagesPerRead, end - page);
            pages.Read(page * PageFile.ContentBytes, buffer.Resize(count * PageFile.ContentBytes));
        }

        if (end == pageCount)
        {
            // Only the table at the end shows that a file was cut between two pages.
            BlockFile.Open(tree.PagesOf(tree.Disk.Open(path, FileOpening.Read), path)).Dispose();
        }

        return pageCount;
    }
}
