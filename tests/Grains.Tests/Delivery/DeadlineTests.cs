using TimeMachine.Grains.Delivery.Http;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>The sender asks the node before it ends a request that has reached its timeout.</summary>
public sealed class DeadlineTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private readonly TaskCompletionSource _expired = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ManualTime _time = new();
    private readonly OpenLink _link = new();
    private readonly Deadline _deadline;

    public DeadlineTests()
    {
        _deadline = new Deadline(_time, _expired.SetResult);
        _deadline.Start(Limit, _link);
    }

    public void Dispose() => _deadline.Dispose();

    [Fact]
    public void An_exchange_lasts_until_the_last_extension_is_over()
    {
        _link.Extensions.Enqueue(Task.FromResult(TimeSpan.FromSeconds(7)));
        _link.Extensions.Enqueue(Task.FromResult(TimeSpan.FromSeconds(3)));

        _time.Advance(Limit);
        _time.Advance(TimeSpan.FromSeconds(7));
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.False(_deadline.IsExpired);

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(_deadline.IsExpired);
    }

    [Fact]
    public async Task A_node_that_does_not_decide_extends_nothing()
    {
        _link.Extensions.Enqueue(new TaskCompletionSource<TimeSpan>().Task);
        _time.Advance(Limit);

        _time.Advance(TimeSpan.FromSeconds(1));

        await _expired.Task.WaitAsync(TestContext.Current.CancellationToken);
        Assert.False(_deadline.TryStop());
    }

    [Fact]
    public async Task A_late_decision_does_not_end_the_next_exchange()
    {
        var decision = new TaskCompletionSource<TimeSpan>();
        _link.Extensions.Enqueue(decision.Task);
        _time.Advance(Limit);
        Assert.True(_deadline.TryStop());
        _deadline.Start(Limit, new OpenLink());

        // Without the test's context, the deadline continues within this call.
        await Task.Run(() => decision.SetResult(TimeSpan.Zero), TestContext.Current.CancellationToken);

        Assert.True(_deadline.TryStop());
    }
}
