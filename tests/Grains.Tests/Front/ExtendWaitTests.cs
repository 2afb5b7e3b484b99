using TimeMachine.Grains.Front;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Front;

public sealed class ExtendWaitTests
{
    [Theory]
    [InlineData(true, true, 250)]
    [InlineData(true, false, 2_000)]
    [InlineData(false, true, 2_000)]
    public async Task Only_a_receipt_with_a_result_leaves_a_silent_vnode_early(bool isReceipt, bool hasResult, int ms)
    {
        var time = new ManualTime();
        var silent = new TaskCompletionSource().Task;
        var wait = ExtendWait.ForAsync([silent, hasResult ? Task.CompletedTask : silent], isReceipt, time);

        time.Advance(TimeSpan.FromMilliseconds(ms - 1));
        Assert.False(wait.IsCompleted);
        time.Advance(TimeSpan.FromMilliseconds(1));

        await wait;
    }
}
