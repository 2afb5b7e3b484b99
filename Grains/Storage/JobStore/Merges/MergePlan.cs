namespace TimeMachine.Storage.JobStore;

/// <summary>Decides which segments to compact. An old segment is several times larger than all newer ones, so a row is
/// rewritten a few times on each level, not by every checkpoint (ADR 0027).</summary>
/// <param name="bottom">The segments that may be compacted, newest first.</param>
/// <param name="options">The store's settings.</param>
internal readonly struct MergePlan(Segment[] bottom, JobStoreOptions options)
{
    /// <summary>A segment is merged with all newer ones once it is at most this many times their size, and the
    /// merge has <see cref="JobStoreOptions.MergeSegmentsMin"/> segments.</summary>
    private const int SizeRatio = 3;

    /// <summary>All segments are merged once they are this many times larger than the jobs.</summary>
    private const int GarbageRatio = 3;

    public bool IsMostlyGarbage(long jobBytes) =>
        (BytesOf(bottom.Length) - (options.SegmentKibMin * 1_024L)) / GarbageRatio > jobBytes;

    /// <summary>Returns how many of the newest segments to compact, within a size; 0 for none.</summary>
    public int Count(bool isMostlyGarbage, long bytesMax)
    {
        var countMax = bottom.Length;
        while (BytesOf(countMax) > bytesMax)
        {
            countMax--;
        }

        return isMostlyGarbage && countMax == bottom.Length ? countMax : CountDue(options.MergeSegmentsMin, countMax);
    }

    /// <summary>Returns the next smaller compaction. On a full disk, even two segments are worth it.</summary>
    public int CountBelow(int count) => CountDue(countMin: 2, count - 1);

    private int CountDue(int countMin, int countMax)
    {
        for (var count = countMax; count >= countMin; count--)
        {
            if (bottom[count - 1].Bytes <= SizeRatio * BytesOf(count - 1))
            {
                return count;
            }
        }

        return 0;
    }

    private long BytesOf(int count) => bottom.Take(count).Sum(static segment => segment.Bytes);
}
