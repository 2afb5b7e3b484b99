using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>The claims and entries of large jobs are bounded in bytes.</summary>
public sealed class ClaimBytesTests
{
    private const int BytesMax = 16 << 20;
    private const int Large = 200_000;
    private TriggerRig _rig = new(options: new TriggerOptions { ClaimBytesMax = BytesMax });

    public ClaimBytesTests()
    {
        _rig.RunTo(2);
        _rig.Elect(0);
        _rig.Recipient = static send => send.Route.Key.Id == "healthy"
            ? (3, AttemptResult.Done(200, 3))
            : (10_000, AttemptResult.Lost(AttemptError.Timeout, 10_000));
    }

    [Theory]
    [InlineData(10, "shop/healthy", Large)]
    [InlineData(50, "shop/healthy", 2_048)]
    [InlineData(50, "other/healthy", Large)]
    public void Silent_routes_with_large_jobs_leave_memory_for_others(int silentCount, string route, int metaBytes)
    {
        for (var i = 0; i < silentCount; i++)
        {
            Create("shop/silent" + i, count: 100 / silentCount, Large, dueAt: 1_000);
        }

        Create(route, count: 20, metaBytes, dueAt: 2_000);

        _rig.RunTo(2_500);

        Assert.InRange(_rig.Engine.ClaimBytes, Large, BytesMax / 2);
        Assert.All(Enumerable.Range(0, 20), i => Assert.Equal(JobState.Delivered, _rig.View($"{route}-{i}").State));
    }

    [Fact]
    public void More_jobs_than_fit_are_all_delivered_and_free_their_bytes()
    {
        Create("shop/healthy", count: 150, Large, dueAt: 1_000);

        _rig.RunTo(1_500);

        Assert.Equal(150, _rig.Arrivals.Count);
        Assert.Equal(0, _rig.Engine.ClaimBytes);
    }

    [Theory]
    [InlineData(200, 1)]
    [InlineData(Large, 5)]
    public void The_refiles_of_large_jobs_are_split_into_several_entries(int metaBytes, int expectedCount)
    {
        _rig = new(options: new TriggerOptions { HerdCommandsMin = 100 });
        _rig.RunTo(2);
        _rig.Elect(0);
        Create("shop/paused", count: 100, metaBytes, dueAt: 1_000);
        _rig.PutRoute("shop/paused", static route => route with { IsPaused = true });
        var entryCount = 0;
        _rig.IsRefused = () =>
        {
            entryCount++;
            return false;
        };

        _rig.RunTo(4_000);

        Assert.Equal(100, _rig.Engine.Counters.JobsRefiled);
        Assert.Equal(expectedCount, entryCount);
    }

    private void Create(string route, int count, int metaBytes, long dueAt)
    {
        _rig.PutRoute(route);
        var content = new JobContent { Route = TriggerRig.RouteOf(route), Meta = new byte[metaBytes] };
        for (var i = 0; i < count; i++)
        {
            _rig.Create($"{route}-{i}", dueAt, route, job => job with { Content = content });
        }
    }
}
