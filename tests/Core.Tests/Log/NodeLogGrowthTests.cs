using TimeMachine.Core.Log;

namespace TimeMachine.Core.Tests.Log;

public sealed class NodeLogGrowthTests
{
    private const int Kib = 1024;
    private static readonly GroupId One = new(1);
    private readonly LogWorld _world = new(LogWorld.GrowingOptions);

    public NodeLogGrowthTests()
    {
        _world.Start(One);
        _world.HardState(One, 1, 1, 0);
        _world.Turn();
    }

    private NodeLog Log => _world.Log;

    [Fact]
    public void A_light_load_keeps_the_log_small_however_long_it_lasts()
    {
        Log.JobCount = 32;
        for (var count = 0; count < 500; count++)
        {
            Append(bytes: 300);
            _world.Checkpoint(One, Log.LastAppended(One));
            Assert.False(_world.Grow());
        }

        Assert.InRange(_world.Disk.Images().Sum(image => image.Bytes.Length), 4 * 8 * Kib, 6 * 8 * Kib);
    }

    [Theory]
    [InlineData(33, 24)]
    [InlineData(97, 72)]
    [InlineData(1_000_000, 96)]
    public void The_reserve_grows_with_the_unfinished_jobs(int jobCount, int segmentKib)
    {
        Log.JobCount = jobCount;

        Assert.True(_world.Grow());

        Assert.Equal(segmentKib * Kib, Log.Options.SegmentBytes);
        Assert.Equal(2 * segmentKib * Kib, Log.Options.ReserveBytes);
        Assert.False(_world.Grow());
    }

    [Fact]
    public void By_default_the_reserve_has_room_for_several_attempts_of_each_job()
    {
        const int AttemptBytes = 700;
        var world = new LogWorld(
            LogWorld.GrowingOptions with { ReserveBytesPerJob = new LogOptions().ReserveBytesPerJob });
        world.Start(One);
        world.Turn();
        world.Log.JobCount = 20;

        world.Grow();

        Assert.InRange(world.Log.Options.ReserveBytes, 5 * 20 * AttemptBytes, long.MaxValue);
    }

    [Fact]
    public void Live_entries_of_more_than_four_slots_make_the_log_grow()
    {
        while (Log.TotalLagBytes <= 4 * 8 * Kib)
        {
            Assert.False(_world.Grow());
            Append(bytes: 2_000);
        }

        Assert.True(_world.Grow());
        Assert.Equal(24 * Kib, Log.Options.SegmentBytes);
    }

    [Fact]
    public void An_entry_that_is_too_large_fits_after_the_growth_that_it_causes()
    {
        Assert.False(Log.TryFit(50 * Kib));
        Assert.True(_world.Grow());
        Assert.True(Log.TryFit(50 * Kib));

        Append(bytes: 50 * Kib);
        _world.Recover();

        Assert.Equal(72 * Kib, Log.Options.SegmentBytes);
        _world.Model.ShouldBe(_world.Recovered, _world.Model);
    }

    [Fact]
    public void No_slot_is_allocated_while_the_others_grow()
    {
        Log.JobCount = 33;
        Assert.True(Log.TryTakeGrowth(_world.Now, out _));

        Append(bytes: 5_000);
        Append(bytes: 5_000);

        Assert.Equal(4, _world.Disk.SlotCount);
    }

    [Fact]
    public void A_log_that_cannot_grow_refuses_new_work_while_it_needs_to()
    {
        Log.JobCount = 33;
        Assert.True(Log.TryTakeGrowth(_world.Now, out _));
        Assert.False(Log.IsAtReserve);

        Log.OnGrown(succeeded: false, _world.Now);

        Assert.True(Log.IsAtReserve);
        Assert.False(Log.TryTakeGrowth(_world.Now + 999, out _));
        Append(bytes: 100);
        Log.JobCount = 32;
        Assert.False(Log.IsAtReserve);
    }

    [Fact]
    public void A_large_entry_without_room_to_grow_blocks_new_work_and_growth_for_one_pause()
    {
        Assert.False(Log.TryFit(50 * Kib));
        Assert.True(Log.TryTakeGrowth(_world.Now, out _));

        Log.OnGrown(succeeded: false, _world.Now);

        Assert.False(Log.TryTakeGrowth(_world.Now + 1, out _));
        Assert.True(Log.IsAtReserve);
        Assert.False(Log.TryFit(50 * Kib));
        Assert.False(Log.TryTakeGrowth(_world.Now + 999, out _));

        Assert.False(Log.TryTakeGrowth(_world.Now + 1_000, out _));
        Assert.False(Log.IsAtReserve);
        Assert.False(Log.TryFit(50 * Kib));
        Assert.True(Log.TryTakeGrowth(_world.Now + 1_000, out _));
    }

    [Theory]
    [InlineData(1, 16)]
    [InlineData(1, 24)]
    [InlineData(2, 24)]
    public void An_interrupted_growth_does_not_count_for_a_segment_without_its_header(int segmentCount, int fileKib)
    {
        var slot = -1;
        for (var count = 0; count < segmentCount; count++)
        {
            slot = Append(bytes: 4_000).Slot;
        }

        Assert.Equal(segmentCount, Log.ListSynced().Count);
        _world.Disk.Resize(slot, fileKib * Kib);
        _world.Disk.Flip(slot, offset: 24, mask: 1);

        _world.Recover();

        Assert.Equal(8 * Kib, Log.Options.SegmentBytes);
        _world.Model.ShouldBe(_world.Recovered, _world.Model);
    }

    [Fact]
    public void The_first_larger_segment_keeps_its_size_and_its_entries_without_its_header()
    {
        var slot = BeginLargerSegment();
        _world.Disk.Flip(slot, offset: 24, mask: 1);

        _world.Recover();

        Assert.Equal(24 * Kib, Log.Options.SegmentBytes);
        _world.Model.ShouldBe(_world.Recovered, _world.Model);
    }

    [Fact]
    public void A_segment_that_is_truncated_to_the_previous_size_is_damaged()
    {
        var slot = BeginLargerSegment();
        _world.Disk.Resize(slot, 8 * Kib);

        _world.Recover();

        Assert.True(_world.Recovered.IsFramingLost);
    }

    [Fact]
    public void A_small_log_keeps_a_damaged_entry_for_a_repair()
    {
        Append(bytes: 100);
        Assert.True(Log.TryLocate(One, new LogIndex(1), out var entry));
        Append(bytes: 100);
        _world.Disk.Flip(entry.Slot, entry.Offset + LogFormat.RecordHeaderBytes, mask: 1);
        _world.Recover();

        for (var turn = 0; turn < 10; turn++)
        {
            _world.Now += _world.Options.RetainMs;
            _world.Turn();
        }

        Assert.True(Log.IsDamaged(One));
        Assert.Equal(entry.Epoch, Log.ListSynced()[0].Epoch);
    }

    [Fact]
    public void A_damaged_group_keeps_only_a_few_segments()
    {
        var world = new LogWorld(LogWorld.GrowingOptions with { SlotsMax = 40 });
        var two = new GroupId(2);
        world.Start(One);
        world.HardState(One, 1, 1, 0);
        world.Append(One, 1, 1, 2, new byte[100]);
        world.Turn();
        Assert.True(world.Log.TryLocate(One, new LogIndex(1), out var entry));
        world.Start(two);
        world.HardState(two, 1, 1, 0);
        world.Turn();
        world.Disk.Flip(entry.Slot, entry.Offset + LogFormat.RecordHeaderBytes, mask: 1);
        world.Recover();

        for (var index = 1; index <= 50; index++)
        {
            Assert.Equal(LogAppendStatus.Appended, world.Append(two, index, 1, 2, new byte[5_000]));
            world.Turn();
            world.Checkpoint(two, new LogIndex(index));
        }

        Assert.True(world.Log.IsDamaged(One));
        Assert.InRange(world.Disk.SlotCount, 9, 14);
    }

    [Fact]
    public void A_log_of_full_size_stays_as_it_is()
    {
        var world = new LogWorld(LogWorld.GrowingOptions with { GrowsWithLoad = false });
        world.Start(One);
        world.Turn();

        var log = LogRecovery.Recover(LogWorld.GrowingOptions, world.Disk.Images(), world.Now).Log!;

        Assert.Equal(LogWorld.GrowingOptions, log.Options);
    }

    [Fact]
    public void No_step_of_the_growth_is_mistaken_for_a_changed_setting()
    {
        var world = new LogWorld(new LogOptions { SegmentBytes = 1 << 20, ReserveBytes = 0 });
        world.Start(One);
        world.Turn();
        var raised = world.Options with { SegmentBytes = 16 << 20, GrowsWithLoad = true };

        var result = LogRecovery.Recover(raised, world.Disk.Images(), world.Now);

        Assert.Equal(LogRecoveryStatus.SegmentBytesMismatch, result.Status);
    }

    /// <summary>Returns the slot of a segment whose entries reach beyond the first size.</summary>
    private int BeginLargerSegment()
    {
        Log.JobCount = 33;
        _world.Grow();
        Append(bytes: 10 * Kib);
        return Append(bytes: 100).Slot;
    }

    private LogBatch Append(int bytes)
    {
        var index = Log.LastAppended(One).Value + 1;
        Assert.Equal(LogAppendStatus.Appended, _world.Append(One, index, 1, 2, new byte[bytes]));
        return _world.Turn()!;
    }
}
