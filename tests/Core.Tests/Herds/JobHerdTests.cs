using TimeMachine.Core.Tests.Triggering;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Herds;

/// <summary>A route that is behind leaves room in the log for the claims of other routes.</summary>
public sealed class JobHerdTests
{
    private const int HerdCount = 6_000;
    private const int DueMs = 1_000;
    private static readonly int Limit = new TriggerOptions().HerdCommandsMin;
    private readonly TriggerRig _rig = new();

    public JobHerdTests()
    {
        _rig.PutRoute("herd");
        _rig.PutRoute("other");
        _rig.PutRoute("paused", static route => route with { IsPaused = true });
        _rig.RunTo(1);
        _rig.Elect(0);
        for (var i = 0; i < HerdCount; i++)
        {
            _rig.Create("herd" + i, DueMs, "herd");
        }
    }

    [Fact]
    public void A_herd_gives_way_to_a_job_that_is_due_soon()
    {
        _rig.Create("soon", 30_000, "other");

        Assert.Equal(Limit, MostUncommitted());
    }

    [Fact]
    public void A_herd_gives_way_to_a_route_whose_jobs_are_due_when_they_are_created()
    {
        foreach (var at in Enumerable.Range(0, 10).Select(static i => DueMs - 100 + (i * 400)))
        {
            _rig.At(at, () => _rig.Create("now" + at, at, "other"));
        }

        Assert.InRange(MostUncommitted(), Limit, Limit + 1);
    }

    [Fact]
    public void A_herd_does_not_give_way_to_its_own_jobs_or_to_a_paused_backlog()
    {
        _rig.Create("own", 30_000, "herd");
        _rig.Create("stuck", 500, "paused");

        Assert.InRange(MostUncommitted(), 2 * Limit, HerdCount);
    }

    [Fact]
    public void Slow_commits_raise_the_limit_so_that_a_route_can_catch_up()
    {
        _rig.CommitMs = static () => 15;
        _rig.Create("soon", 30_000, "other");

        Assert.InRange(MostUncommitted(), 3 * Limit, 4 * Limit);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void On_a_busy_thread_slow_commits_raise_the_limit_only_by_the_calls_of_clients(int callCount)
    {
        _rig.CommitMs = static () => 30;
        _rig.Create("soon", 30_000, "other");
        _rig.Engine.Load.OnTurn(new MonoMs(100), new MonoMs(200), callCount);

        Assert.Equal(Limit + callCount, MostUncommitted(untilMs: 15_000));
    }

    [Fact]
    public void Refused_claims_do_not_use_up_the_limit()
    {
        _rig.IsRefused = () => _rig.Now is > DueMs + 100 and < DueMs + 300;
        _rig.Create("soon", 30_000, "other");

        _rig.RunTo(5_000);

        Assert.Equal(HerdCount, _rig.Arrivals.Count);
    }

    [Fact]
    public void Claims_that_are_stuck_do_not_stop_the_route()
    {
        _rig.CommitMs = () => _rig.Now is > DueMs + 100 and < DueMs + 105 ? 60_000 : 2;
        _rig.Create("soon", 30_000, "other");

        _rig.RunTo(5_000);

        Assert.InRange(_rig.Arrivals.Count, HerdCount - Limit, HerdCount - 1);
    }

    /// <summary>Runs until the whole herd has arrived.</summary>
    private long MostUncommitted(int untilMs = 5_000)
    {
        var most = 0L;
        for (var at = DueMs + 100; at < untilMs; at++)
        {
            _rig.RunTo(at);
            most = Math.Max(most, _rig.Engine.Counters.ClaimsProposed - _rig.Claims.Count);
        }

        Assert.Equal(HerdCount, _rig.Arrivals.Count(static arrival => arrival.Job[0] == 'h'));
        return most;
    }
}
