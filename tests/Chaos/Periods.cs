namespace TimeMachine.Chaos;

/// <summary>The two periods of a steady load: the calm one, and that of the fault. Times are in ms since 1970.
/// </summary>
internal sealed record Periods(long CalmMs, long FaultMs, long EndMs)
{
    /// <summary>Reports the gaps and the lateness of both periods.</summary>
    public void Compare(Ledger ledger, Report report)
    {
        var arrivals = ledger.Jobs.SelectMany(static job => job.Arrivals.Take(1)).ToList();
        var accepts = ledger.Jobs.Select(static job => job.AcceptedMs).ToList();
        var calm = ledger.LatenessIn(CalmMs, FaultMs);
        var disturbed = ledger.LatenessIn(FaultMs, EndMs);
        report.Compare(Slowdown.TriggerGap, GapOf(arrivals, FaultMs, EndMs), GapOf(arrivals, CalmMs, FaultMs));
        report.Compare(Slowdown.CreateGap, GapOf(accepts, FaultMs, EndMs), GapOf(accepts, CalmMs, FaultMs));
        report.Compare(Slowdown.P99, disturbed.P99Ms, calm.P99Ms);
        report.Compare(Slowdown.Latest, disturbed.MaxMs, calm.MaxMs);
    }

    private static long GapOf(List<long> times, long fromMs, long toMs)
    {
        List<long> marks = [fromMs, .. times.Where(time => time > fromMs && time < toMs).Order(), toMs];
        return marks.Zip(marks.Skip(1), static (one, next) => next - one).Max();
    }
}
