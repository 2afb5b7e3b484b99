using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Router;

public sealed class SplitIntakeTests
{
    private const int BytesMax = 64 * 1024;

    private readonly SplitIntake _intake = new(
        new IntakeOptions { WaitingBytesMax = BytesMax }, new LeaderCache(ShardPlanner.Plan([new NodeId(1)], 4, 1)));

    private ulong _token;

    [Fact]
    public void A_cancel_is_sent_although_unanswered_creates_fill_the_window_and_the_memory()
    {
        while (TryAdd(JobRequestKind.Create))
        {
            if (_intake.TryTake(out var node, out var create))
            {
                _intake.OnSent(node, create, default);
            }
        }

        Assert.InRange(_intake.Bytes, BytesMax, BytesMax + 1024);
        Assert.True(TryAdd(JobRequestKind.Cancel));
        Assert.True(_intake.TryTake(out _, out var cancel));
        Assert.Equal(_token, cancel.Token);
    }

    private bool TryAdd(JobRequestKind kind) =>
        _intake.TryAdd(++_token, new JobRequest { Kind = kind, Key = JobKey.Of("shop", "orders", "o1") }, 0, default);
}
