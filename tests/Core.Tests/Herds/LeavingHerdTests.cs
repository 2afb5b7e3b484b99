using TimeMachine.Core.Tests.Triggering;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Herds;

/// <summary>Jobs that move to a backlog, or end without an attempt, leave room in the log for other routes.</summary>
public sealed class LeavingHerdTests
{
    private const int HerdCount = 3_000;
    private const int DueMs = 1_000;
    private static readonly TriggerOptions Options = new();
    private TriggerRig _rig = new();

    [Fact]
    public void A_paused_herd_gives_way_while_it_moves_to_its_backlog()
    {
        CreatePausedHerd();

        Assert.Equal(Options.HerdCommandsMin, MostInOneCommit(() => _rig.Engine.Counters.JobsRefiled));
    }

    [Fact]
    public void A_herd_gives_way_while_it_expires()
    {
        CreatePausedHerd(expireAfterMs: 1_000);

        Assert.Equal(Options.RefileBatch, MostInOneCommit(() => HerdCount - _rig.Machine.LiveCount));
    }

    [Fact]
    public void A_herd_expires_within_a_second_behind_a_job_that_stays()
    {
        CreatePausedHerd(expireAfterMs: 1_000);
        _rig.Create("stays", DueMs - 500, "herd");

        _rig.RunTo(DueMs + 2_000);

        Assert.Equal(1, _rig.Machine.LiveCount);
    }

    [Fact]
    public void A_herd_whose_route_is_gone_gives_way_while_it_ends()
    {
        CreatePausedHerd();
        _rig.RemoveRoute("herd");

        Assert.Equal(Options.RefileBatch, MostInOneCommit(() => HerdCount - _rig.Machine.LiveCount));
    }

    [Fact]
    public void The_commands_of_a_paused_herd_do_not_pile_up_in_a_slow_vnode()
    {
        CreatePausedHerd();
        _rig.CommitMs = static () => 1_900;

        _rig.RunTo(3_500);

        Assert.Equal(Options.HerdCommandsMin, _rig.Engine.Counters.JobsRefiled);
    }

    [Fact]
    public void A_herd_moves_faster_while_memory_is_short()
    {
        _rig = new(options: Options with { QueuedMax = HerdCount / 2 });
        CreatePausedHerd();

        Assert.Equal(Options.RefileBatch, MostInOneCommit(() => _rig.Engine.Counters.JobsRefiled));
    }

    [Fact]
    public void A_herd_moves_faster_once_its_overflow_is_late()
    {
        _rig = new(options: Options with { RouteArmedMax = 256, RefileOverflowAfterMs = 1_200 });
        CreatePausedHerd();

        Assert.Equal(Options.RefileBatch, MostInOneCommit(() => _rig.Engine.Counters.JobsRefiled));
    }

    [Fact]
    public void A_herd_expires_although_its_first_commands_are_refused()
    {
        CreatePausedHerd(expireAfterMs: 1_000);
        _rig.IsRefused = () => _rig.Now is > 2_000 and < 2_300;

        _rig.RunTo(5_000);

        Assert.Equal(0, _rig.Machine.LiveCount);
    }

    [Fact]
    public void A_slow_scan_brings_back_no_job_that_has_moved_to_the_backlog()
    {
        CreatePausedHerd();

        // The jobs stay in memory while they wait for a worker.
        _rig.PutRoute("herd", static route => route with { IsPaused = false, LeaseMs = 5_000 });
        _rig.RunTo(5_000);
        _rig.ScanMs = static () => 4_000;
        _rig.Create("starts-a-sweep", 5_000, "other");
        _rig.RunTo(7_500);

        _rig.PutRoute("herd", static route => route with { IsPaused = true, LeaseMs = 0 });
        _rig.RunTo(20_000);

        Assert.Equal((HerdCount, 0), (_rig.Engine.Counters.JobsRefiled, _rig.Engine.PendingCount));
        _rig.ScanMs = static () => 1;
        _rig.PutRoute("herd", static route => route with { IsPaused = false });
        _rig.RunTo(30_000);
        Assert.Equal(HerdCount + 1, _rig.Arrivals.Count);
    }

    [Fact]
    public void A_lost_scan_of_the_backlog_is_given_up_although_its_route_is_paused_again()
    {
        var scans = new List<ScanRequest>();
        CreatePausedHerd();
        _rig.RunTo(5_000);
        _rig.OnScan = scans.Add;
        _rig.ScanMs = static () => 600_000;
        _rig.PutRoute("herd", static route => route with { IsPaused = false });
        _rig.RunTo(6_000);
        var lost = Assert.Single(scans, scan => scan.Kind == ScanKind.Backlog);

        _rig.ScanMs = static () => 1;
        _rig.PutRoute("herd", static route => route with { IsPaused = true });
        _rig.RunTo(20_000);

        Assert.False(_rig.Engine.IsAwaited(lost));
        _rig.PutRoute("herd", static route => route with { IsPaused = false });
        _rig.RunTo(30_000);
        Assert.Equal(HerdCount, _rig.Arrivals.Count);
    }

    private void CreatePausedHerd(long expireAfterMs = 0)
    {
        _rig.PutRoute("herd", static route => route with { IsPaused = true });
        _rig.PutRoute("other");
        _rig.RunTo(1);
        _rig.Elect(0);
        for (var i = 0; i < HerdCount; i++)
        {
            _rig.Create("herd" + i, DueMs, "herd", job => job.With(expireAfterMs: expireAfterMs));
        }
    }

    /// <summary>Runs until the whole herd has left. Returns the most jobs that left in the time of a commit.</summary>
    private long MostInOneCommit(Func<long> countLeft)
    {
        var most = 0L;
        for (long at = DueMs; at < 5_000; at += _rig.CommitMs())
        {
            var before = countLeft();
            _rig.RunTo(at);
            most = Math.Max(most, countLeft() - before);
        }

        Assert.Equal(HerdCount, countLeft());
        return most;
    }
}
