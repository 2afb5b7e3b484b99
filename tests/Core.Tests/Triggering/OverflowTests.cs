using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>A route with more jobs than the node's memory holds delays no other route, and loses no job.</summary>
public sealed class OverflowTests
{
    private const int HerdCount = 10_000;
    private TriggerRig _rig = new(options: new TriggerOptions { ArmedMax = 2_000, RouteArmedMax = 200 });

    public OverflowTests()
    {
        _rig.PutRoute("herd");
        _rig.PutRoute("healthy");
        _rig.Recipient = static _ => (100, AttemptResult.Done(200, 100));
        _rig.Elect(0);
    }

    [Theory]
    [InlineData(5_000, false)]
    [InlineData(5_000, true)]
    [InlineData(70_000, false)]
    public void A_herd_delays_no_job_of_another_route(long dueAt, bool changesLeader)
    {
        Create("herd", HerdCount, number => dueAt + (number / 10));
        Create("healthy", 500, number => dueAt + (number * 25));
        _rig.RunTo(dueAt - 500);

        if (changesLeader)
        {
            _rig.Elect(1);
        }

        _rig.RunTo(dueAt + 15_000);

        Assert.InRange(LatestOf("healthy", 500), 0, 10);
        Assert.Equal((HerdCount + 500, 0), (_rig.Arrivals.Count, _rig.Machine.LiveCount));
        Assert.Equal((0, 0), (_rig.Engine.Counters.WheelMissed, _rig.Engine.Counters.JobsRefiled));
    }

    [Fact]
    public void Jobs_beyond_the_share_are_on_time_although_the_latest_were_created_first()
    {
        Create("herd", 1_000, number => 30_000 - (number * 20));
        _rig.RunTo(1_000);
        Assert.Equal(200, _rig.Engine.PendingCount);

        _rig.RunTo(31_000);

        Assert.Equal(1_000, _rig.Arrivals.Count);
        Assert.InRange(LatestOf("herd", 1_000), 0, 10);
    }

    [Fact]
    public void A_new_job_passes_the_overflow_if_its_route_prefers_new_jobs()
    {
        _rig.PutRoute("herd", static route => route with { PrefersNew = true });
        Create("herd", HerdCount, static _ => 1_000);
        _rig.RunTo(1_300);

        _rig.Create("new", 1_400, "herd");
        _rig.RunTo(1_700);

        Assert.Equal(Core.Jobs.JobState.Delivered, _rig.View("new").State);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3_600_000)]
    public void The_overflow_of_a_paused_route_leaves_the_due_index_and_is_sent_after_the_pause(long expireAfterMs)
    {
        _rig.PutRoute("herd", static route => route with { IsPaused = true });
        Create("herd", 3_000, static _ => 1_000, expireAfterMs);
        _rig.RunTo(20_000);
        Assert.InRange(_rig.Engine.Counters.JobsRefiled, 2_000, 3_000);

        _rig.PutRoute("herd", static route => route with { IsPaused = false });
        _rig.RunTo(30_000);

        Assert.Equal(3_000, _rig.Arrivals.Count);
    }

    [Fact]
    public void Jobs_without_a_worker_are_rarely_read_and_move_to_the_backlog_only_after_minutes()
    {
        const int Count = 40_000;
        _rig = new();
        _rig.PutRoute("herd", static route => route with { LeaseMs = 5_000 });
        _rig.Elect(0);
        Create("herd", Count, static _ => 1_000);
        _rig.RunTo(10_000);
        var scanCount = 0;
        _rig.ScanMs = () => Math.Sign(++scanCount);

        _rig.RunTo(70_000);
        Assert.Equal(0, _rig.Engine.Counters.JobsRefiled);
        Assert.InRange(scanCount, 1, 400);

        _rig.RunTo(330_000);
        Assert.InRange(_rig.Engine.Counters.JobsRefiled, Count / 2, Count);
    }

    private void Create(string route, int count, Func<int, long> dueOf, long expireAfterMs = 0)
    {
        for (var number = 0; number < count; number++)
        {
            _rig.Create(route + number, dueOf(number), route, job => job.With(expireAfterMs: expireAfterMs));
        }
    }

    private long LatestOf(string route, int count) =>
        Enumerable.Range(0, count).Max(number => _rig.View(route + number).LatenessMs);
}
