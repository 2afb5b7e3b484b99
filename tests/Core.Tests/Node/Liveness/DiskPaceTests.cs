using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

public sealed class DiskPaceTests
{
    private const int TurnMs = 10;
    private readonly DiskPace _pace = new();
    private MonoMs _now = new(1_000);

    [Fact]
    public void A_quick_disk_is_never_probed()
    {
        Work(waitMs: 90);

        Assert.Equal(0, Idle(forMs: 60_000, probeMs: 90));
    }

    [Theory]
    [InlineData(990, false)]
    [InlineData(1_010, true)]
    public void One_stall_makes_a_disk_slow_only_if_it_lasts_for_a_second(int stallMs, bool isSlow)
    {
        Work(stallMs);
        Work(waitMs: 0);

        Assert.Equal(isSlow, _pace.IsSlow);
    }

    [Fact]
    public void After_one_slow_operation_the_probes_find_a_slow_disk_and_then_become_rare()
    {
        Work(waitMs: 200);

        Idle(forMs: 450, probeMs: 200);

        Assert.True(_pace.IsStillSlow);
        Assert.InRange(Idle(forMs: 60_000, probeMs: 200), 40, 60);
        Assert.True(_pace.IsStillSlow);
    }

    [Fact]
    public void The_probes_clear_a_disk_that_has_recovered_and_then_end()
    {
        Work(waitMs: 200);
        Idle(forMs: 10_000, probeMs: 200);

        Idle(forMs: 2_000, probeMs: 0);

        Assert.False(_pace.IsSlow);
        Idle(forMs: 3_000, probeMs: 0);
        Assert.Equal(0, Idle(forMs: 60_000, probeMs: 0));
    }

    [Fact]
    public void A_disk_counts_as_quick_only_after_several_recent_samples()
    {
        Work(waitMs: 20);
        Assert.Null(_pace.LongestMs);

        _pace.Suspect(_now);
        Idle(forMs: 600, probeMs: 10);
        Assert.Equal(20, _pace.LongestMs);

        Idle(forMs: 5_000, probeMs: 10);
        Assert.Null(_pace.LongestMs);
    }

    private void Work(int waitMs)
    {
        for (var openMs = 0; openMs < waitMs; openMs += TurnMs)
        {
            _pace.Advance(openMs, _now);
            _now += TurnMs;
        }

        _pace.OnEnded(waitMs);
        _pace.Advance(openMs: null, _now);
    }

    /// <returns>The number of probes.</returns>
    private int Idle(int forMs, int probeMs)
    {
        var probeCount = 0;
        for (var end = _now + forMs; _now < end; _now += TurnMs)
        {
            _pace.Advance(openMs: null, _now);
            if (_pace.NeedsProbe(_now))
            {
                probeCount++;
                Work(probeMs);
            }
        }

        return probeCount;
    }
}
