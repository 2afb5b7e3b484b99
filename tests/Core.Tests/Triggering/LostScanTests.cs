using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>Each reader of due jobs repeats a scan that gets no answer, and ignores the answer if it comes late.
/// </summary>
public sealed class LostScanTests
{
    private const int JobCount = 1_000;
    private const int LostMs = 3_000;
    private const int PageRows = 50;
    private const int BacklogRows = 40;

    private readonly TriggerRig _rig = new(options: new TriggerOptions
    {
        RouteArmedMax = 100,
        RouteQueueKeep = 10,
        ScanLostMs = LostMs,
        ScanRowsMax = PageRows,
        BacklogRows = BacklogRows,
    });

    private readonly List<(long At, ScanRequest Request)> _scans = [];

    [Theory]
    [InlineData("window")]
    [InlineData("sweep")]
    [InlineData("overflow")]
    [InlineData("backlog")]
    public void A_lost_page_is_read_again_and_each_job_arrives_once(string reader)
    {
        _rig.Recipient = static _ => (500, AttemptResult.Done(200, 500));
        _rig.PutRoute("r", route => route with { IsPaused = reader == "backlog" });
        for (var number = 0; number < JobCount; number++)
        {
            _rig.Create("j" + number, triggerAt: 1_000 + number);
        }

        DelaySecondPageOf(reader);

        _rig.Elect(0);
        _rig.At(10_000, () => _rig.PutRoute("r"));
        _rig.RunTo(60_000);

        var (lost, repeated) = (_scans[1], _scans[2]);
        Assert.Equal(lost.Request.From, repeated.Request.From);
        Assert.InRange(repeated.At - lost.At, LostMs, LostMs + 1_000);
        Assert.Equal(JobCount, _rig.Arrivals.Count);
        Assert.Equal(JobCount, _rig.Arrivals.DistinctBy(arrival => arrival.Job).Count());
    }

    private void DelaySecondPageOf(string reader)
    {
        var delays = new Queue<long>();
        _rig.ScanMs = delays.Dequeue;
        _rig.OnScan = scan =>
        {
            var isOfReader = ReaderOf(scan) == reader;
            delays.Enqueue(isOfReader && _scans.Count == 1 ? 2 * LostMs : 1);
            if (isOfReader)
            {
                _scans.Add((_rig.Now, scan));
            }
        };
    }

    private string ReaderOf(ScanRequest scan) => scan switch
    {
        { Kind: ScanKind.Backlog } => "backlog",
        { RowsMax: not PageRows } => "overflow",
        _ => scan.ToExclusive.Value > TriggerRig.BaseMs + _rig.Now ? "window" : "sweep",
    };
}
