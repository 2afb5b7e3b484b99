using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Front;

public sealed class DelayedRefusalsTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Only_a_limited_number_of_refusals_is_delayed_at_a_time()
    {
        var refusals = new DelayedRefusals(_time);

        var answers = Enumerable.Range(0, DelayedRefusals.CountMax + 5).Select(_ => refusals.RefuseAsync(100)).ToList();

        Assert.Equal(5, answers.Count(static answer => answer.IsCompleted));
        _time.Advance(DelayedRefusals.Delay);
        Assert.All(await Task.WhenAll(answers), static answer => Assert.Equal(ErrorCode.Overloaded, answer.Code));
        Assert.False(refusals.RefuseAsync(100).IsCompleted);
    }

    [Fact]
    public void A_large_request_is_refused_at_once() =>
        Assert.True(new DelayedRefusals(_time).RefuseAsync(DelayedRefusals.MetaBytesMax + 1).IsCompleted);
}
