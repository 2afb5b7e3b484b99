using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Verifies the pages of one segment's files, which it numbers consecutively. It changes nothing.</summary>
/// <remarks>The Bloom filter is left out, and so is an index that is missing. Each start verifies or rebuilds them.
/// </remarks>
internal static class SegmentCheck
{
    private const string HeadCategory = ".head";
    private const int PagesPerRead = 64;

    /// <summary>Reads up to <paramref name="pagesMax"/> pages from the disk.</summary>
    /// <returns>The number of pages that the segment has.</returns>
    /// <exception cref="StoreDamagedException">A file is damaged or missing.</exception>
    public static long Run(IFileSystem files, IEnumerable<string> paths, long firstPage, long pagesMax)
    {
        var pageCount = 0L;
        foreach (var path in paths)
        {
            using var file = files.FileExists(path)
                ? files.Open(path, FileOpening.Read)
                : throw new StoreDamagedException($"'{path}' does not exist");

            // An empty file counts as one page, so that a step finds it.
            var filePages = Math.Max(1, (file.Length + PageFile.PageBytes - 1) / PageFile.PageBytes);
            var from = Math.Max(0, firstPage - pageCount);
            var end = Math.Min(filePages, firstPage + pagesMax - pageCount);
            Read(file, from, end);
            if (from < end && end == filePages)
            {
                // Only the table at the end shows that a file was cut between two pages.
                BlockFile.Open(new PageFile(files.Open(path, FileOpening.Read))).Dispose();
            }

            pageCount += filePages;
        }

        return pageCount;
    }

    /// <summary>Lists the files to verify. <paramref name="hasIndex"/> is false if the index file is not in use.
    /// </summary>
    public static List<string> PathsOf(TreeFiles tree, long segment, bool hasIndex)
    {
        List<string> paths = [tree.PathOf(segment, HeadCategory), tree.PathOf(segment, Segment.DataCategory)];
        var index = tree.PathOf(segment, SegmentIndex.Category);
        return hasIndex && tree.Disk.FileExists(index) ? [.. paths, index] : paths;
    }

    private static void Read(IStorageFile file, long firstPage, long endPage)
    {
        if (firstPage >= endPage)
        {
            return;
        }

        file.Evict(firstPage * PageFile.PageBytes, (endPage - firstPage) * PageFile.PageBytes);
        var pages = new PageFile(file);
        using var buffer = new PooledBytes();
        for (var page = firstPage; page < endPage; page += PagesPerRead)
        {
            var count = (int)Math.Min(PagesPerRead, endPage - page);
            pages.Read(page * PageFile.ContentBytes, buffer.Resize(count * PageFile.ContentBytes));
        }
    }
}
