using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Tests.Node;
using static TimeMachine.Core.Tests.Recovery.LoopCluster;

namespace TimeMachine.Core.Tests.Recovery;

/// <summary>Damage in the log costs only the vnodes that still need the damaged records.</summary>
public sealed class CoveredDamageTests
{
    private const int JobCount = 6;
    private const int UntilMarkedMs = 1_100;
    private const int PageBytes = 4_096;
    private static readonly GroupId Quiet = NodeWorld.VNode(1);

    public enum Fault
    {
        Bit,
        ZeroedSector,
        GarbagePage,
        MisdirectedSector,
    }

    [Theory]
    [InlineData(1, Fault.Bit)]
    [InlineData(1, Fault.ZeroedSector)]
    [InlineData(1, Fault.GarbagePage)]
    [InlineData(1, Fault.MisdirectedSector)]
    [InlineData(3, Fault.Bit)]
    [InlineData(3, Fault.ZeroedSector)]
    public void Damage_anywhere_in_a_log_that_checkpoints_cover_costs_nothing(int nodeCount, Fault fault)
    {
        var cluster = AClusterAtRest(nodeCount);
        var before = StateOf(cluster[1]);
        var usedBytes = UsedBytes(cluster, 0);
        var disk = cluster.Kill(1);

        // A page that includes the last batches looks like a lost last write.
        var (stepBytes, end) = fault switch
        {
            Fault.Bit => (131, usedBytes),
            Fault.GarbagePage => (PageBytes, usedBytes - PageBytes - 2_048),
            _ => (LogFormat.BlockBytes, usedBytes),
        };
        for (var offset = 0; offset < end; offset += stepBytes)
        {
            var damaged = disk.Clone();
            Strike(damaged.Log.Bytes(0), offset, fault);

            cluster.Start(1, damaged);

            Assert.True(before.SequenceEqual(StateOf(cluster[1])), $"the damage at {offset} has changed a replica");
            cluster.Kill(1);
        }
    }

    [Fact]
    public void After_a_planned_stop_no_page_of_the_log_is_needed()
    {
        var cluster = AClusterAtRest(nodeCount: 1);
        Assert.True(cluster.Create("last").IsOk);
        var createdAt = cluster.Now;
        cluster.RunUntil(() => PlannedStop.TryCoverLog(cluster[1]));
        Assert.True(cluster.Now - createdAt < 250, "the stop has waited for the usual checkpoint");
        var before = StateOf(cluster[1]);
        var usedBytes = UsedBytes(cluster, 0);
        var mark = cluster[1].Mark;
        var disk = cluster.Kill(1);

        for (var offset = 0; offset < usedBytes; offset += LogFormat.BlockBytes)
        {
            var damaged = disk.Clone();
            Strike(damaged.Log.Bytes(0), offset, Fault.GarbagePage);
            Assert.True(Recover(damaged).NextBatch > mark.Batch, $"the damage at {offset} looks like an older copy");

            cluster.Start(1, damaged);

            Assert.True(before.SequenceEqual(StateOf(cluster[1])), $"the damage at {offset} has changed a replica");
            cluster.Kill(1);
        }
    }

    [Fact]
    public void A_node_serves_all_jobs_through_further_restarts_after_covered_damage()
    {
        var cluster = AClusterAtRest(nodeCount: 1);
        var place = PlaceOf(cluster, cluster.Find("0")!.Version.Index);
        var disk = cluster.Kill(1);
        Strike(disk.Log.Bytes(place.Slot), place.Offset / 512 * 512, Fault.ZeroedSector);

        for (var start = 0; start < 6; start++)
        {
            cluster.Start(1, disk);
            Assert.True(cluster.Create($"{JobCount + start}").IsOk);
            cluster.Run(UntilMarkedMs);
            cluster.Kill(1);
        }

        cluster.Start(1, disk);
        Assert.All(Enumerable.Range(0, JobCount + 6), job => Assert.NotNull(cluster.Find($"{job}")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_lost_segment_that_checkpoints_cover_costs_nothing(int nodeCount)
    {
        var cluster = AClusterAtRest(nodeCount);
        cluster.Start(1, cluster.Kill(1));
        cluster.Run(8_000);
        var before = StateOf(cluster[1]);
        var disk = cluster.Kill(1);
        disk.Log.Prepare(0);

        cluster.Start(1, disk);

        Assert.Equal(before, StateOf(cluster[1]));
        Assert.NotNull(cluster.Find("0"));
    }

    [Fact]
    public void A_snapshot_covers_the_damage_before_it()
    {
        var cluster = AClusterAtRest(nodeCount: 3, new LogOptions { RetainMs = 0 });
        var disk = cluster.Kill(1);
        var missed = cluster.Create("missed").Version.Index;
        cluster.Run(8_000);

        // Each start begins a segment, so the other nodes recycle the missed entry. Node 1 then needs a snapshot.
        for (var start = 0; start < 8; start++)
        {
            cluster.Start(2, cluster.Kill(2));
            cluster.Start(3, cluster.Kill(3));
            cluster.Run(2_000);
        }

        cluster.Start(1, disk);
        cluster.Running[1].HeldKind = BackgroundKind.Checkpoints;
        cluster.RunUntil(() => cluster[1].Core.Find(VNode)!.Point.Index >= missed);
        cluster.Run(UntilMarkedMs);
        Assert.False(cluster[1].Core.Engine.Log.TryLocate(VNode, missed, out _));
        var segment = cluster[1].Core.Engine.Log.ListSynced()[^1];
        var before = StateOf(cluster[1]);
        cluster.Kill(1);
        Strike(disk.Log.Bytes(segment.Slot), LogFormat.BlockBytes, Fault.ZeroedSector);

        cluster.Start(1, disk);

        Assert.True(Recover(disk).IsFramingLost);
        Assert.False(cluster[1].IsLogLost);
        Assert.Equal(before.Count, StateOf(cluster[1]).Count);
    }

    [Fact]
    public void A_lost_sector_with_a_needed_entry_stops_only_its_vnode_and_the_later_entries_stay()
    {
        var cluster = AClusterAtRest(nodeCount: 1, new LogOptions { RetainMs = 0 });
        cluster.Running[1].HeldKind = BackgroundKind.Checkpoints;
        var lost = PlaceOf(cluster, cluster.Create("lost").Version.Index);
        var kept = cluster.Create("kept").Version.Index;
        cluster.Run(3_000);
        var last = cluster[1].Core.Engine.Log.LastAppended(VNode);
        var disk = cluster.Kill(1);
        Strike(disk.Log.Bytes(lost.Slot), lost.Offset / 512 * 512, Fault.ZeroedSector);

        // Each start begins a segment, so the damaged one is recycled.
        for (var start = 0; start < 8; start++)
        {
            cluster.Start(1, disk);
            cluster.Run(1_000);
            Assert.Equal(VNode, Assert.Single(cluster[1].Stopped.Keys));
            Assert.Contains(1, cluster.LeadersOf(Quiet));
            cluster.Kill(1);
        }

        var recovered = Recover(disk);
        var group = recovered.Groups.Single(group => group.Group == VNode);
        Assert.Equal(0, recovered.DamageCount);
        Assert.Equal(last, group.LastIndex);
        Assert.Contains(group.Readable, entry => entry.Index == kept);
        Assert.DoesNotContain(group.Readable, entry => entry.Index == lost.Index);
    }

    [Fact]
    public void A_lost_last_entry_is_never_taken_for_covered()
    {
        var cluster = AClusterAtRest(nodeCount: 1);
        cluster.Running[1].HeldKind = BackgroundKind.Checkpoints;
        var lost = PlaceOf(cluster, cluster.Create("lost").Version.Index);
        cluster.Run(UntilMarkedMs);
        var disk = cluster.Kill(1);
        disk.Log.Flip(lost.Slot, lost.Offset + 30, 1);

        cluster.Start(1, disk);

        Assert.Equal(VNode, Assert.Single(cluster[1].Stopped.Keys));
    }

    [Fact]
    public void A_node_that_cannot_start_names_the_repair()
    {
        var cluster = AClusterAtRest(nodeCount: 1);
        var disk = cluster.Kill(1);
        disk.Log.Prepare(0);

        var refusal = Assert.Throws<InvalidDataException>(() => cluster.Start(1, disk));

        Assert.EndsWith("tm node repair", refusal.Message, StringComparison.Ordinal);
    }

    private static LoopCluster AClusterAtRest(int nodeCount, LogOptions? log = null)
    {
        var cluster = new LoopCluster(nodeCount, log, vnodeCount: 2);
        for (var job = 0; job < JobCount; job++)
        {
            Assert.True(cluster.Create($"{job}").IsOk);
            cluster.Run(50);
        }

        cluster.Run(8_000);
        return cluster;
    }

    private static LogLocation PlaceOf(LoopCluster cluster, LogIndex index)
    {
        Assert.True(cluster[1].Core.Engine.Log.TryLocate(VNode, index, out var place));
        return place;
    }

    private static int UsedBytes(LoopCluster cluster, int slot) =>
        cluster[1].Core.Engine.Log.ListSynced().Single(segment => segment.Slot == slot).Length;

    private static LogRecoveryResult Recover(MemoryNodeDisk disk) => LogRecovery.Recover(
        new LogOptions
        {
            LogId = disk.ReadIdentity(out _)!.Tag,
            SegmentBytes = MemoryNodeDisk.SegmentBytes,
            ReserveBytes = 0,
        },
        disk.Log.Images(),
        default);

    /// <summary>An only voter may campaign in its first turn, so the term and the log's end are left out.</summary>
    private static List<(GroupId, ReplicaId, LogIndex, UInt128)> StateOf(NodeLoop loop) =>
    [
        .. loop.Core.Replicas.Where(static replica => !replica.IsDamaged).OrderBy(static replica => replica.Group.Value)
            .Select(static replica => (replica.Group, replica.Id, replica.Point.Index, replica.Machine.ContentHash)),
    ];

    private static void Strike(Span<byte> slot, int offset, Fault fault)
    {
        switch (fault)
        {
            case Fault.Bit:
                slot[offset] ^= 4;
                break;
            case Fault.ZeroedSector:
                slot.Slice(offset, LogFormat.BlockBytes).Clear();
                break;
            case Fault.GarbagePage:
                new Random(offset).NextBytes(slot.Slice(offset, PageBytes));
                break;
            case Fault.MisdirectedSector:
                slot.Slice(offset == 1_024 ? 512 : 1_024, LogFormat.BlockBytes).CopyTo(slot[offset..]);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(fault));
        }
    }
}
