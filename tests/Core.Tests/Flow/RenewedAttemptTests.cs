using TimeMachine.Core.Jobs;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>Failures between postponements, on a route that allows three.</summary>
public sealed class RenewedAttemptTests
{
    private readonly AVnode _vnode = new();

    [Theory]
    [InlineData(5, 1_000, true, JobState.Retrying)]
    [InlineData(5, 60_000, false, JobState.Retrying)]
    [InlineData(4, 60_000, true, JobState.Dead)]
    public void Long_work_survives_scattered_failures(ushort level, long delayMs, bool hasProgress, JobState state)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Create("a");
        for (var i = 0; i < 2; i++)
        {
            Fail();
            Postpone(delayMs, hasProgress ? $"{i}" : null);
        }

        Fail();

        Assert.Equal(state, _vnode.StateOf("a"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("7")]
    public void A_job_that_always_fails_dies_although_its_workers_keep_stopping(string? progress)
    {
        _vnode.Create("a");

        for (var i = 0; i < 3; i++)
        {
            Postpone(delayMs: 1_000, progress);
            Fail();
        }

        Assert.Equal(JobState.Dead, _vnode.StateOf("a"));
    }

    [Fact]
    public void A_held_route_renews_no_attempts()
    {
        _vnode.Create("a");

        for (var i = 0; i < 3; i++)
        {
            _vnode.Run("a", OutcomeKind.Postpone);
            _vnode.Now += 5_000;
            Fail();
        }

        Assert.Equal(JobState.Dead, _vnode.StateOf("a"));
    }

    private void Fail()
    {
        _vnode.Run("a", OutcomeKind.Retry);
        _vnode.Now += 5_000;
    }

    private void Postpone(long delayMs, string? progress)
    {
        _vnode.Apply(_vnode.PostponementOf(_vnode.Claim("a"), delayMs) with { Progress = progress });
        _vnode.Now += delayMs;
    }
}
