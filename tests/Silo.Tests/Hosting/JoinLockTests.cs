using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

public sealed class JoinLockTests
{
    [Fact]
    public async Task A_node_gives_up_waiting_for_a_held_lock_and_gets_a_released_one()
    {
        using var place = new NodePlace();
        var (path, cancellation) = (Path.Combine(place.Path, "join"), TestContext.Current.CancellationToken);
        using var second = new JoinLock(path, new InstantTime());
        using (var first = new JoinLock(path, new InstantTime()))
        {
            Assert.True(await first.TryTakeAsync(cancellation));
            Assert.False(await second.TryTakeAsync(cancellation));
        }

        Assert.True(await second.TryTakeAsync(cancellation));
    }
}
