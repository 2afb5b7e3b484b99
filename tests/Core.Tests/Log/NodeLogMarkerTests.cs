namespace TimeMachine.Core.Tests.Log;

public sealed class NodeLogMarkerTests
{
    private static readonly GroupId One = new(1);
    private readonly LogWorld _world = new();

    public NodeLogMarkerTests()
    {
        _world.Start(One);
        _world.Turn();
    }

    [Fact]
    public void A_log_with_two_writes_a_second_gets_no_marker_until_they_end()
    {
        for (var term = 1; term <= 5; term++)
        {
            _world.Now += 500;
            Assert.Null(_world.Marker());
            Write(term);
        }

        _world.Now += 1_000;

        Assert.NotNull(_world.Marker());
    }

    [Fact]
    public void A_probe_of_the_disk_does_not_wait_for_the_idle_second()
    {
        _world.Log.RequestMarker();
        _world.Now += 20;

        Assert.NotNull(_world.Marker());
    }

    [Fact]
    public void A_stop_waits_for_a_prompt_marker()
    {
        Assert.False(_world.Log.TryMarkEnd());
        _world.Now += 20;
        var marker = _world.Marker()!;
        Assert.False(_world.Log.TryMarkEnd());

        _world.Sync(marker.Number);

        Assert.True(_world.Log.TryMarkEnd());
    }

    [Fact]
    public void A_stop_does_not_wait_for_the_writes_of_other_leaders_to_end()
    {
        Assert.False(_world.Log.TryMarkEnd());

        Write(term: 1);

        Assert.True(_world.Log.TryMarkEnd());
    }

    [Fact]
    public void A_stop_writes_nothing_if_the_log_has_its_marker()
    {
        _world.Now += 1_000;
        _world.Sync(_world.Marker()!.Number);

        Assert.True(_world.Log.TryMarkEnd());
        Assert.Equal(MonoMs.Never, _world.Log.NextDeadline);
    }

    private void Write(int term)
    {
        _world.HardState(One, term, 1, 0);
        _world.Turn();
    }
}
