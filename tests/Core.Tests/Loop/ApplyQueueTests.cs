using TimeMachine.Core.Engine;
using TimeMachine.Core.Loop;

namespace TimeMachine.Core.Tests.Loop;

public sealed class ApplyQueueTests
{
    private static readonly GroupId Group = new(1);
    private readonly ApplyQueue _queue = new();

    [Fact]
    public void Entries_after_an_installed_snapshot_are_still_applied()
    {
        _queue.Add(Range(first: 5, last: 20));

        _queue.SkipThrough(Group, new LogIndex(12));
        _queue.Add(Range(first: 21, last: 22));

        Assert.Equal(Range(first: 13, last: 22), _queue.Take());
        Assert.True(_queue.IsEmpty);
    }

    [Theory]
    [InlineData(20)]
    [InlineData(1_000)]
    public void Entries_that_an_installed_snapshot_contains_are_dropped(long index)
    {
        _queue.Add(Range(first: 5, last: 20));

        _queue.SkipThrough(Group, new LogIndex(index));

        Assert.True(_queue.IsEmpty);
    }

    [Fact]
    public void A_new_replica_does_not_continue_the_range_of_the_previous_one()
    {
        var ofNew = Range(first: 1, last: 3) with { Replica = new ReplicaId(2) };
        _queue.Add(Range(first: 5, last: 20));

        _queue.Add(ofNew);

        Assert.Equal(ofNew, _queue.Take());
    }

    [Fact]
    public void A_removed_group_is_passed_over()
    {
        var ofOther = Range(first: 1, last: 3) with { Group = new GroupId(2) };
        _queue.Add(Range(first: 5, last: 20));
        _queue.Add(ofOther);

        _queue.Remove(Group);

        Assert.Equal(ofOther, _queue.Take());
        Assert.True(_queue.IsEmpty);
    }

    private static ApplyRange Range(long first, long last) =>
        new(Group, new ReplicaId(1), new LogIndex(first), new LogIndex(last));
}
