namespace TimeMachine.Storage.JobStore;

/// <summary>Slows one long compaction down while the node looks up many rows, which need the same cores and disk.
/// Create it when the compaction is queued.</summary>
internal sealed class MergePace(StoreResources shared)
{
    /// <summary>New ids cause few searches, so a node that is only being filled merges at full speed.</summary>
    private const int BusySearchesPerSecond = 2_000;

    /// <summary>The ratio of a compaction's sleep time to its work time on a busy node.</summary>
    private const int RestFactor = 15;

    private const int RowsPerClockReading = 64;
    private static readonly TimeSpan StepMin = TimeSpan.FromMilliseconds(2);

    /// <summary>The longest sleep. A checkpoint or the closing of the tree may have to wait this long.</summary>
    private static readonly TimeSpan RestMax = TimeSpan.FromMilliseconds(50);

    /// <summary>Throttling ends this long after a compaction was queued, which limits the delay of later
    /// work.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(5);

    private readonly long _queuedAt = shared.Time.GetTimestamp();
    private long _stepBegunAt = shared.Time.GetTimestamp();
    private long _countedAt = shared.Time.GetTimestamp();
    private long _searchCount = shared.SearchCount;
    private long _rowCount;

    /// <summary>Called between two rows.</summary>
    public void OnRow()
    {
        if (++_rowCount % RowsPerClockReading != 0)
        {
            return;
        }

        var worked = shared.Time.GetElapsedTime(_stepBegunAt);
        if (worked < StepMin)
        {
            return;
        }

        var isBusy = TakeSearchesPerSecond() >= BusySearchesPerSecond;
        if (isBusy && !shared.HasUrgentMerge && shared.Time.GetElapsedTime(_queuedAt) < AgeMax)
        {
            var rest = RestFactor * worked;
            shared.Rest(rest < RestMax ? rest : RestMax);
        }

        _stepBegunAt = shared.Time.GetTimestamp();
    }

    /// <summary>The measured period includes the last sleep, because lookups may get no core while the compaction
    /// works.</summary>
    private double TakeSearchesPerSecond()
    {
        var count = shared.SearchCount - _searchCount;
        var period = shared.Time.GetElapsedTime(_countedAt);
        _searchCount += count;
        _countedAt = shared.Time.GetTimestamp();
        return count / period.TotalSeconds;
    }
}
