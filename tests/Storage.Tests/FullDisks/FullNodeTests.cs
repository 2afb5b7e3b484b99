using TimeMachine.Core.Replication;
using TimeMachine.Core.Triggering;
using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Kernel;
using TimeMachine.StorageFaults;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Storage.Tests.FullDisks;

/// <summary>
/// A whole node under load on a disk that fills up: new work is refused, the rest goes on, nothing acknowledged is
/// lost, and when there is room again it serves as before, without a restart.
/// </summary>
public sealed class FullNodeTests : IDisposable
{
    private const long SmallDisk = 12L << 20;

    /// <summary>Free space that is too small for a slot of the log.</summary>
    private const long SpareToStart = 16 * 1024;
    private const int SlotBytes = 1 << 20;
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-full-").FullName;
    private readonly SimFileSystem _disk = new();
    private readonly WrittenJobs _written = new();

    [Fact, Extended]
    public void A_node_whose_disk_fills_up_refuses_new_work_and_goes_on_when_there_is_room()
    {
        _disk.CapacityBytes = SmallDisk;
        using (var node = new DiskNode(_directory, life: 1, _disk))
        {
            node.RunUntil(node.IsReady);
            var client = new JobClient(node, life: 1, acknowledged => _written.Take(acknowledged));
            client.Begin();

            Run(node, client, () => node.CheckpointsWithoutRoom > 5 && client.RefusedFull > 300);
            Assert.True(_disk.UsedBytes > SmallDisk - (2L << 20), $"{_disk.UsedBytes} bytes are used");
            Assert.DoesNotContain(AllFiles(), static file => file.EndsWith(".new", StringComparison.Ordinal));
            var cancelled = client.Cancelled;
            Run(node, client, () => client.Cancelled > cancelled + 100 || node.Core.Engine.Log.IsFull);

            _disk.CapacityBytes = long.MaxValue;
            var created = client.Created;
            Run(node, client, () => client.Created > created + 2_000);
            Assert.Null(WrittenJobs.LookAtHashes(node));
        }

        ShouldBeThereAfterALossOfPower(long.MaxValue / 2);
    }

    [Fact, Extended]
    public void A_node_that_loses_power_while_its_disk_is_full_loses_nothing_acknowledged()
    {
        _disk.CapacityBytes = SmallDisk;
        var node = new DiskNode(_directory, life: 1, _disk);
        node.RunUntil(node.IsReady);
        var client = new JobClient(node, life: 1, acknowledged => _written.Take(acknowledged));
        client.Begin();
        Run(node, client, () => node.CheckpointsWithoutRoom > 5 && client.RefusedFull > 300);
        node.Dispose();

        ShouldBeThereAfterALossOfPower(SpareToStart);
    }

    [Fact]
    public void Rows_that_a_full_disk_does_not_take_refuse_new_work_before_they_fill_the_memory()
    {
        const long Budget = 1L << 20;
        var disk = new FaultyFileSystem(_disk);
        using var node = new DiskNode(_directory, life: 1, disk, new DiskNodeOptions { FreshBytesMax = Budget });
        node.RunUntil(node.IsReady);
        var client = new JobClient(node, life: 1, acknowledged => _written.Take(acknowledged));
        client.Begin();

        disk.FullDirectory = Path.Combine(_directory, "store");
        Run(node, client, () => client.RefusedFull > 300);
        Assert.False(node.Core.Engine.Log.IsAtReserve);
        Assert.InRange(node.Core.Memory.MemtableBytes, Math.Max(FreshBytes(node), Budget / 2), 3 * Budget);
        var cancelled = client.Cancelled;
        Run(node, client, () => client.Cancelled > cancelled + 100);

        disk.FullDirectory = null;
        var created = client.Created;
        Run(node, client, () => client.Created > created + 2_000);
        Assert.Null(WrittenJobs.LookAtHashes(node));
    }

    [Fact]
    public void A_node_starts_on_a_full_disk_and_finds_everything()
    {
        WriteAndStop();
        _disk.CapacityBytes = _disk.UsedBytes;

        using var node = new DiskNode(_directory, life: 2, _disk);
        node.RunUntil(node.IsReady);

        ShouldHaveAll(node);
    }

    [Fact]
    public void A_start_gives_its_rows_the_room_that_the_log_would_take_as_well()
    {
        WriteAndStop();
        _disk.CapacityBytes = _disk.UsedBytes + (3 * SlotBytes) + (SpareToStart / 16);

        using var node = new DiskNode(
            _directory, life: 2, _disk, new DiskNodeOptions { LogReserveBytes = 12 * SlotBytes });
        node.RunUntil(node.IsReady);

        Assert.True(node.Core.Engine.Log.IsAtReserve);
        ShouldHaveAll(node);
    }

    [Fact]
    public void A_small_log_that_cannot_grow_refuses_new_jobs_and_grows_when_there_is_room()
    {
        var disk = new FaultyFileSystem(_disk);
        using (var node = new DiskNode(_directory, life: 1, disk, new DiskNodeOptions { LogGrows = true }))
        {
            node.RunUntil(node.IsReady);
            var log = node.Core.Engine.Log;
            var client = new JobClient(node, life: 1, acknowledged => _written.Take(acknowledged));
            client.Begin();
            Run(node, client, () => client.Created > 100);

            _disk.CapacityBytes = _disk.UsedBytes;
            var cancelled = client.Cancelled;
            Assert.False(log.TryFit(SlotBytes / 4));

            // Only a failed growth sets the length of a slot.
            node.RunUntil(() => disk.Journal.Contains((DiskOperation.SetLength, "00000.log")));
            Run(node, client, () => client.RefusedFull > 100 && client.Cancelled > cancelled + 20);
            Assert.True(log.Options.SegmentBytes < SlotBytes);

            _disk.CapacityBytes = long.MaxValue;
            Run(node, client, () => log.Options.SegmentBytes == SlotBytes && client.Created > 1_500);
            Assert.Equal(0, client.RefusedOther);
        }

        ShouldBeThereAfterALossOfPower(long.MaxValue / 2);
    }

    [Fact]
    public void The_reserve_of_a_small_log_delivers_all_due_jobs_on_a_full_disk()
    {
        var disk = new FaultyFileSystem(_disk);
        using var node = new DiskNode(_directory, life: 1, disk, new DiskNodeOptions { LogGrows = true });
        var attempts = new List<SendRequest>();
        var delivered = new HashSet<string>();
        node.Attempted = attempts.Add;
        node.RunUntil(node.IsReady);
        node.Admit();
        var client = new JobClient(node, life: 1, static _ => { }) { DelayMs = 1_000 };
        client.Begin();
        Run(node, client, () => client.Created > 150);
        node.RunUntil(() => client.OpenCount == 0);

        disk.IsFull = true;
        node.RunUntil(() =>
        {
            attempts.RemoveAll(attempt => TryFinish(node, attempt, delivered));
            return delivered.Count >= client.Created - client.Cancelled && node.Core.UnfinishedCount == 0;
        });

        Assert.InRange(delivered.Count, Math.Max(100, client.Created - client.Cancelled), client.Created);
        Assert.True(node.Core.Engine.Log.Options.SegmentBytes < SlotBytes);
    }

    [Fact]
    public void A_small_log_gets_its_full_size_at_the_start_of_a_node_that_may_have_peers()
    {
        using (var alone = new DiskNode(_directory, life: 1, _disk, new DiskNodeOptions { LogGrows = true }))
        {
            alone.RunUntil(alone.IsReady);
        }

        _disk.CapacityBytes = _disk.UsedBytes + SlotBytes;
        Assert.Throws<DiskFullException>(() => new DiskNode(_directory, life: 2, _disk));

        _disk.CapacityBytes = long.MaxValue;
        using var node = new DiskNode(_directory, life: 3, _disk);
        Assert.Equal(SlotBytes, node.Core.Engine.Log.Options.SegmentBytes);
        node.RunUntil(node.IsReady);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>Leaves a disk on which each replica has a checkpoint.</summary>
    private void WriteAndStop()
    {
        using var node = new DiskNode(_directory, life: 1, _disk);
        node.RunUntil(node.IsReady);
        var client = new JobClient(node, life: 1, acknowledged => _written.Take(acknowledged));
        client.Begin();
        Run(node, client, () => client.Created > 1_500
            && node.Core.Replicas.All(replica => node.CheckpointOf(replica.Group) > default(LogIndex)));
    }

    private static void Run(DiskNode node, JobClient client, Func<bool> isOver) => node.RunUntil(() =>
    {
        while (client.OpenCount < 64)
        {
            client.Ask();
        }

        return isOver();
    });

    /// <returns>False if the attempt must wait.</returns>
    private static bool TryFinish(DiskNode node, SendRequest attempt, HashSet<string> delivered)
    {
        var decision = node.Core.BeginSend(attempt.Group, attempt.Claim, node.Now).Decision;
        if (decision == SendDecision.Write)
        {
            delivered.Add(attempt.Key.ToString());
            node.Core.Trigger.OnAttemptEnded(attempt.Group, attempt.Claim, AttemptResult.Done(200, 1), node.Now);
        }

        return decision != SendDecision.Wait;
    }

    private static long FreshBytes(DiskNode node) =>
        node.Core.Replicas.Sum(replica => replica.Store.FreshBytes);

    private void ShouldBeThereAfterALossOfPower(long freeBytes)
    {
        var draw = new SplitMix64(1);
        _disk.Kill();
        _disk.Restart(CrashKind.DropAll, ref draw);
        _disk.CapacityBytes = _disk.UsedBytes + freeBytes;
        using var node = new DiskNode(_directory, life: 2, _disk);
        node.RunUntil(node.IsReady);
        ShouldHaveAll(node);
    }

    private void ShouldHaveAll(DiskNode node)
    {
        Assert.True(_written.Count > 1_000, $"{_written.Count} jobs");
        for (var job = 0; job < _written.Count; job++)
        {
            Assert.Null(_written.Look(node, _written[job]));
        }

        Assert.Null(WrittenJobs.LookAtHashes(node));
    }

    private IEnumerable<string> AllFiles() =>
        _disk.Directories(Path.Combine(_directory, "store")).Append(Path.Combine(_directory, "raft"))
            .SelectMany(_disk.Files);
}
