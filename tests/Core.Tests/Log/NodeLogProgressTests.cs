using TimeMachine.Core.Log;

namespace TimeMachine.Core.Tests.Log;

/// <summary>The entries of one group never get a checkpoint. While the disk has room, the log must work.</summary>
public sealed class NodeLogProgressTests
{
    private const int Rounds = 60;
    private const int WaitTurnsMax = 4_000;
    private static readonly GroupId Busy = new(1);
    private static readonly GroupId Stuck = new(2);

    public static TheoryData<int, int, int> Cases => new(
        from entryBytes in (int[])[40, 1_000, 2_600, 3_500, 3_900, 7_000]
        from livePercent in (int[])[20, 50, 150]
        from readsPerTurn in (int[])[16, 256]
        select (entryBytes, livePercent, readsPerTurn));

    [Theory]
    [MemberData(nameof(Cases))]
    public void Every_record_finds_room_and_growth_is_limited(int entryBytes, int livePercent, int readsPerTurn)
    {
        var world = ALogWithLiveEntries(entryBytes, livePercent, readsPerTurn);
        var random = new SplitMix64((ulong)entryBytes);

        WriteBursts(world, ref random, readsPerTurn);
        WriteBursts(world, ref random, readsPerTurn);

        // In these tiny segments, headers take so much room that live entries need two and a half times their size.
        var slotsOfLive = (int)(5 * world.Log.TotalLagBytes / 2 / world.Options.UsableBytes);
        Assert.InRange(world.Disk.SlotCount, world.Options.SlotsMax, Math.Max(world.Options.SlotsMax, slotsOfLive) + 8);
        world.Recover();
        world.Model.ShouldBe(world.Recovered, world.Model);
    }

    [Fact]
    public void A_log_with_too_many_live_entries_for_a_full_disk_grows_when_the_disk_has_room_again()
    {
        var world = new LogWorld(LogWorld.SmallOptions with { SlotsMax = 40, RetainBytes = 1 << 20 });
        world.Start(Stuck);
        world.Start(Busy);
        while (world.Disk.SlotCount < 20)
        {
            AppendOrWait(world, world.Disk.SlotCount < 8 ? Busy : Stuck, 7_000, 16);
        }

        world.Checkpoint(Busy, world.Model.Groups[Busy.Value].Last);
        world.Seal();
        AppendOrWait(world, Stuck, 7_000, 16, hasRoom: false);
        for (var turn = 0; turn < 50; turn++)
        {
            Turn(world, 16, hasRoom: false);
        }

        Assert.False(world.Log.IsHalfGarbage);
        world.Now += world.Options.PrepareRetryMs;
        world.PrepareAll();
        Assert.True(world.Log.IsHalfGarbage);
    }

    [Fact]
    public void Entries_are_kept_for_peers_only_within_the_configured_size_even_if_the_log_is_larger()
    {
        var world = ALogWithLiveEntries(entryBytes: 7_000, livePercent: 150, readsPerTurn: 16);

        world.Checkpoint(Stuck, world.Model.Groups[Stuck.Value].Last - 3);

        Assert.False(world.Log.IsAtReserve);
        Assert.False(world.Log.HasRoomForPeers);
    }

    private static LogWorld ALogWithLiveEntries(int entryBytes, int livePercent, int readsPerTurn)
    {
        // With this retention, recycling begins only when the log cannot grow.
        var world = new LogWorld(LogWorld.SmallOptions with { RetainBytes = 1 << 20 });
        world.Start(Busy);
        world.Start(Stuck);
        var liveBytes = world.Options.SlotsMax * world.Options.UsableBytes * livePercent / 100;
        while (world.Log.TotalLagBytes < liveBytes)
        {
            AppendOrWait(world, Stuck, entryBytes, readsPerTurn);
            if (entryBytes > 1_000)
            {
                // A large entry wastes the most room in a batch of its own.
                Turn(world, readsPerTurn);
            }
        }

        return world;
    }

    /// <summary>Writes faster than the log recycles, so that it often runs out of free slots.</summary>
    private static void WriteBursts(LogWorld world, ref SplitMix64 random, int readsPerTurn)
    {
        for (var round = 0; round < Rounds; round++)
        {
            AppendOrWait(world, Busy, (int)(random.Next() % (ulong)world.Options.PayloadBytesMax), readsPerTurn);
            Turn(world, readsPerTurn);
            world.Checkpoint(Busy, world.Model.Groups[Busy.Value].Last);
        }
    }

    private static void AppendOrWait(LogWorld world, GroupId group, int entryBytes, int reads, bool hasRoom = true)
    {
        var index = world.Model.Groups[group.Value].Last.Value + 1;
        for (var turn = 0; world.Append(group, index, 1, 2, new byte[entryBytes]) != LogAppendStatus.Appended; turn++)
        {
            Assert.True(turn < WaitTurnsMax, $"entry {index} of group {group} finds no room");
            Turn(world, reads, hasRoom);
        }
    }

    private static void Turn(LogWorld world, int reads, bool hasRoom = true)
    {
        world.AnswerReads(reads);
        world.Seal();
        world.Sync(world.Log.SealedBatch);
        if (hasRoom)
        {
            world.PrepareAll();
        }
        else if (world.Log.TryTakePrepare(world.Now, out var prepare))
        {
            world.Log.OnPrepared(prepare.Slot, succeeded: false, world.Now);
        }
    }
}
