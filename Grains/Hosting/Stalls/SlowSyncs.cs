namespace TimeMachine.Grains.Hosting;

/// <summary>Counts the syncs of the log that took more than 5 ms. They delay claims without a slow turn. Any thread may
/// read the totals.</summary>
internal sealed class SlowSyncs
{
    private long _count;
    private long _ms;

    public long Count => Volatile.Read(ref _count);

    public long Ms => Volatile.Read(ref _ms);

    /// <summary>Records a sync if it was slow.</summary>
    /// <param name="waitedMs">How long its oldest batch has waited, also behind an earlier sync.</param>
    public void Add(long waitedMs)
    {
        if (waitedMs > SlowTurns.QuickMsMax)
        {
            Interlocked.Increment(ref _count);
            Interlocked.Add(ref _ms, waitedMs);
        }
    }
}
