using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>Commands came with a time far ahead; the clocks are right again.</summary>
public sealed class WrongTimeTests
{
    private const long DayMs = 86_400_000;
    private readonly AVnode _vnode = new();

    [Fact]
    public void A_job_with_an_expiry_is_claimed_and_expires_by_the_right_time()
    {
        AtAWrongTime(DayMs, () => _vnode.Create("x"));
        _vnode.Apply(_vnode.CreateOf("a").With(expireAfterMs: 600_000));
        _vnode.Apply(_vnode.CreateOf("b").With(expireAfterMs: 600_000));

        Assert.Equal(_vnode.Now, _vnode.Get("a")!.CreatedAt);
        Assert.Equal(ErrorCode.VersionMismatch, _vnode.OnVersion(JobCommandKind.Expire, "a").Code);
        _vnode.Claim("a");
        _vnode.Now += 600_001;
        Assert.True(_vnode.OnVersion(JobCommandKind.Expire, "b").IsOk);
    }

    [Fact]
    public void A_job_that_remembers_all_changes_it_can_is_changed_again_after_a_minute()
    {
        AtAWrongTime(DayMs, () => _vnode.Create("x"));
        for (var i = 0; i < _vnode.Options.RequestsMax; i++)
        {
            Assert.True(_vnode.Apply(_vnode.UpsertOf("a")).IsOk);
        }

        Assert.Equal(ErrorCode.TooManyRequests, _vnode.Apply(_vnode.UpsertOf("a")).Code);
        _vnode.Now += 60_001;
        Assert.True(_vnode.Apply(_vnode.UpsertOf("a")).IsOk);
    }

    [Fact]
    public void An_hour_of_a_wrong_year_drops_no_dead_letter_of_today()
    {
        MoveFloors();
        _vnode.Create("a");
        _vnode.Resolve("a", _vnode.Claim("a"), OutcomeKind.Dead);

        for (var i = 0; i < 6; i++)
        {
            AtAWrongTime(365 * DayMs, MoveFloors);
            _vnode.Now += 600_000;
        }

        Assert.Equal(JobState.Dead, _vnode.StateOf("a"));
    }

    private void AtAWrongTime(long aheadMs, Action action)
    {
        _vnode.Now += aheadMs;
        action();
        _vnode.Now -= aheadMs;
    }

    private void MoveFloors() => _vnode.AdvanceFinishedFloor(_vnode.Now - DayMs, _vnode.Now - (7 * DayMs));
}
