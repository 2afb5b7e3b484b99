namespace TimeMachine.Clients.Tests.Workers.Pool;

public sealed class HandlerSlotsTests : IDisposable
{
    private readonly HandlerSlots _slots = new(limit: 4);

    public void Dispose() => _slots.Dispose();

    [Fact]
    public async Task A_free_slot_goes_to_the_worker_that_holds_the_fewest()
    {
        Assert.Equal(4, await TakeAsync("busy"));
        var busy = TakeAsync("busy");
        var rare = TakeAsync("rare");

        _slots.Return("busy", 1);

        Assert.Equal(1, await rare.WaitAsync(PooledApplication.Patience));
        Assert.False(busy.IsCompleted);
    }

    [Fact]
    public async Task More_workers_than_slots_take_turns()
    {
        await TakeAsync("first");
        var waiting = Enumerable.Range(0, 30).Select(number => TakeAsync($"type-{number}")).ToList();
        _slots.Return("first", 1);

        foreach (var (number, turn) in waiting.Index())
        {
            Assert.Equal(1, await turn.WaitAsync(PooledApplication.Patience));
            Assert.All(waiting.Skip(number + 1), later => Assert.False(later.IsCompleted));
            _slots.Return($"type-{number}", 1);
        }
    }

    [Fact]
    public async Task A_stopped_worker_gets_no_slot_and_blocks_none()
    {
        using var stop = new CancellationTokenSource();
        await TakeAsync("busy");
        var stopped = _slots.TakeAsync("stopped", 16, stop.Token);

        await stop.CancelAsync();
        _slots.Return("busy", 4);

        Assert.Equal(0, await stopped);
        Assert.Equal(4, await TakeAsync("other"));
    }

    /// <summary>The slots tell workers apart by equality, so a name will do.</summary>
    private Task<int> TakeAsync(string worker) => _slots.TakeAsync(worker, 16, CancellationToken.None);
}
