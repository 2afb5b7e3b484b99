using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Tests.Delivery;

public sealed class LoneWebhookTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(100, DeliveryMode.AtLeastOnce, false)]
    [InlineData(1, DeliveryMode.AtLeastOnce, true)]
    [InlineData(100, DeliveryMode.AtMostOnce, true)]
    public async Task A_webhook_needs_the_pool_only_if_it_follows_another_or_must_connect(
        int pauseMs, DeliveryMode mode, bool needsPool)
    {
        var time = new ManualTime();
        using var recipient = StreamRecipient.Answering();
        using var bench = new SenderBench(time: time);
        var route = SenderBench.RouteTo($"http://127.0.0.1:{recipient.Port}/");
        await bench.Begin(route).Closed.WaitAsync(Patience, TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromMilliseconds(pauseMs));
        var link = new ThreadLink();

        // A connect begins with a new timer. If the connection opens quickly, either thread may ask for the write.
        bool? connectsOnPool = null;
        time.OnNewTimer = () => connectsOnPool ??= Thread.CurrentThread.IsThreadPoolThread;

        new Thread(() => bench.Sender.Send(SenderBench.AttemptOf(route, "{}", mode), link)).Start();

        var isAskedByPool = await link.IsAskedByPool.WaitAsync(Patience, TestContext.Current.CancellationToken);
        Assert.Equal(needsPool, mode == DeliveryMode.AtMostOnce ? connectsOnPool : isAskedByPool);
    }

    /// <summary>Notes the thread that asks for the write, and refuses.</summary>
    private sealed class ThreadLink : IAttemptLink
    {
        private readonly TaskCompletionSource<bool> _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<bool> IsAskedByPool => _asked.Task;

        public Task<bool> MayWriteAsync()
        {
            _asked.SetResult(Thread.CurrentThread.IsThreadPoolThread);
            return Task.FromResult(false);
        }

        public void OnEnded(AttemptResult result) => _asked.SetException(new IOException(result.ToString()));

        public void OnClosed() => Assert.Fail("A refused attempt has no response.");
    }
}
