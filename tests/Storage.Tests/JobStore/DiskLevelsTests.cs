using System.Text;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Rows;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>A tree with several segments on disk behaves like one sorted table.</summary>
public sealed class DiskLevelsTests : IDisposable
{
    private const string Directory = "/store/rows";
    private static readonly JobStoreOptions Options = OptionsOf(mergeSegmentsMin: 2);
    private readonly SimFileSystem _disk = new();
    private JobStoreOptions _options = Options;
    private RowTree _tree;

    public DiskLevelsTests() => _tree = RowTree.Open(_disk, Directory, Options);

    [Theory]
    [InlineData(2, 6)]
    [InlineData(4, 12)]
    public void Reads_agree_with_a_table_in_memory_through_merges_and_restarts(int mergeSegmentsMin, int segmentsMax)
    {
        _options = OptionsOf(mergeSegmentsMin);
        Restart();
        var (model, draw, segmentsMost) = (new MemoryRowStore(), new SplitMix64(3), 0);
        for (var round = 0; round < 300; round++)
        {
            for (var change = 0; change < 20; change++)
            {
                var (key, value) = (KeyOf(draw.Below(2_000)), KeyOf(draw.Below(1_000_000)));
                Action<IRowStore> apply = draw.Chance(1, 3) ? rows => rows.Delete(key) : rows => rows.Put(key, value);
                apply(model);
                apply(_tree);
            }

            Checkpoint();
            segmentsMost = Math.Max(segmentsMost, _tree.SegmentCount);
            if (round % 7 == 0)
            {
                Restart();
                Assert.Equal(ScanOf(model), ScanOf(_tree));
                Assert.Equal(LookupsOf(model), LookupsOf(_tree));
            }
        }

        Assert.InRange(segmentsMost, 4, segmentsMax);
    }

    [Fact]
    public void A_checkpoint_that_gets_no_thread_can_be_repeated()
    {
        _tree.Put(KeyOf(1), KeyOf(2));
        var (rows, start) = (ScanOf(_tree), _tree.StartTrial);
        _tree.StartTrial = _ => throw new IOException("no thread");
        Assert.Throws<DiskUnavailableException>(() => Checkpoint());

        _tree.StartTrial = start;
        _tree.Merge();
        Restart();

        Assert.Equal(rows, ScanOf(_tree));
    }

    [Fact]
    public void A_small_checkpoint_does_not_rewrite_a_large_segment()
    {
        Fill(2_000);
        var before = _disk.Files(Directory).ToHashSet();

        Fill(100);

        Assert.ProperSuperset(before, _disk.Files(Directory).ToHashSet());
    }

    [Fact]
    public void By_default_a_merge_waits_for_four_segments()
    {
        _options = new JobStoreOptions { SegmentKibMin = 1 };
        Restart();
        var counts = new List<int>();

        for (var round = 0; round < 5; round++)
        {
            Fill(100);
            counts.Add(_tree.SegmentCount);
        }

        Assert.Equal([1, 2, 3, 1, 2], counts);
    }

    [Fact]
    public void A_row_below_the_floor_does_not_uncover_its_older_version()
    {
        byte[] key = [RowSpace.Jobs, 1];
        var floors = new PurgeFilter(new UnixMs(60_000), new UnixMs(60_000));
        _tree.Put(key, "scheduled"u8);
        Fill(2_000);

        _tree.Put(key, ADeliveredJob());
        _tree.Put([RowSpace.Jobs, 2], ADeliveredJob());
        Checkpoint(floors);

        Assert.True(_tree.TryGet(key, out var row) && floors.IsBelowFloor(key, row.Span));
        Assert.False(_tree.TryGet([RowSpace.Jobs, 2], out _));
    }

    [Fact]
    public void An_erasure_applies_the_floors_to_a_single_segment_that_was_written_without_them()
    {
        _tree.Put([RowSpace.Jobs, 1], ADeliveredJob());
        _tree.Put([RowSpace.Jobs, 2], "scheduled"u8);
        Checkpoint();
        Assert.Equal(1, _tree.SegmentCount);

        Assert.True(_tree.Files.TryErase(new PurgeFilter(new UnixMs(60_000), new UnixMs(60_000))));

        Restart();
        Assert.Equal((false, true), (_tree.TryGet([RowSpace.Jobs, 1], out _), _tree.TryGet([RowSpace.Jobs, 2], out _)));
    }

    [Fact]
    public void The_space_of_deleted_rows_is_freed_without_further_writes()
    {
        Fill(2_000, valueBytes: 500);
        for (var number = 0; number < 2_000; number++)
        {
            _tree.Delete(KeyOf(number));
        }

        Checkpoint(jobBytes: 0);
        Restart();

        Assert.Empty(ScanOf(_tree));
        Assert.InRange(_disk.UsedBytes, 1, 10_000);
    }

    [Fact]
    public void A_snapshot_reads_segments_that_were_compacted_meanwhile()
    {
        Fill(500);
        using var snapshot = _tree.Snapshot();

        Fill(2_000);

        Assert.Equal(1, _tree.SegmentCount);
        Assert.Equal(500, Enumerable.Range(0, 501).Count(number => snapshot.TryRead(out _)));
    }

    [Fact]
    public void A_checkpoint_is_durable_although_its_compaction_finds_the_disk_full()
    {
        Fill(2_000);
        _disk.CapacityBytes = 2 * _disk.UsedBytes;

        Fill(1_000, valueBytes: 41);
        Restart();

        Assert.Equal(2, _tree.SegmentCount);
        Assert.True(_tree.TryGet(KeyOf(999), out var value) && value.Length == 41);
    }

    [Fact]
    public void A_filter_stays_within_its_limit_and_loses_no_key()
    {
        Fill(20_000);

        Assert.InRange(_disk.Content(FilterFile()).Length, 4_096, 4_096 + 64);
        Assert.DoesNotContain(null, LookupsOf(_tree));
    }

    [Fact]
    public void A_missing_filter_is_rebuilt()
    {
        Fill(2_000);

        _disk.DeleteFile(FilterFile());
        Restart();

        Assert.DoesNotContain(null, LookupsOf(_tree));
    }

    [Fact]
    public void Segments_without_a_manifest_are_damage_and_are_not_deleted()
    {
        Fill(100);
        _disk.DeleteFile(Directory + "/manifest");
        var before = _disk.Files(Directory);

        Assert.Throws<StoreDamagedException>(() => RowTree.Open(_disk, Directory, Options));

        Assert.Equal(before, _disk.Files(Directory));
    }

    [Theory]
    [InlineData("0.json")]
    [InlineData("manifest")]
    public void Another_format_is_refused_and_is_no_damage(string name)
    {
        Fill(100);
        StoredDisk.Put(_disk, $"{Directory}/{name}", [2, .. BitConverter.GetBytes(Crc32C.Of([2]))]);
        var before = _disk.Files(Directory);

        Assert.Throws<InvalidDataException>(() => RowTree.Open(_disk, Directory, Options));

        Assert.Equal(before, _disk.Files(Directory));
    }

    [Fact]
    public void Small_segments_are_compacted_while_the_largest_finds_no_room()
    {
        Fill(10_000);
        _disk.CapacityBytes = 3 * _disk.UsedBytes / 2;

        for (var number = 0; number < 20; number++)
        {
            _tree.Delete(KeyOf(number));
            Checkpoint(jobBytes: 0);
        }

        Assert.InRange(_tree.SegmentCount, 2, 5);
    }

    [Fact]
    public void A_disk_without_room_for_a_full_merge_gets_one_of_two_segments()
    {
        _options = new JobStoreOptions { SegmentKibMin = 1 };
        Restart();
        Fill(10_000);
        _disk.CapacityBytes = 3 * _disk.UsedBytes / 2;

        for (var number = 0; number < 2; number++)
        {
            _tree.Delete(KeyOf(number));
            Checkpoint(jobBytes: 0);
        }

        Assert.Equal(2, _tree.SegmentCount);
    }

    [Fact]
    public async Task Reads_find_every_row_while_another_thread_merges()
    {
        for (var count = 1; count <= 300; count++)
        {
            _tree.Put(KeyOf(count - 1), new byte[500]);
            _tree.Freeze();
            var merge = Task.Run(() => _tree.Merge(), TestContext.Current.CancellationToken);
            for (var number = 0; number < count || !merge.IsCompleted; number++)
            {
                Assert.True(_tree.TryGet(KeyOf(number % count), out _));
            }

            await merge;
        }
    }

    [Fact]
    public void A_filter_file_has_its_documented_bytes()
    {
        Fill(2);

        // The segment's id depends on when ZoneTree's own thread prepares the next memtable.
        Assert.Equal(
            "020000000000000078000000000000000840"
            + "0000000020000008000000800000000100001800000800000000000000000020"
            + "0100001000000000000000000000000200040481000020000000000000000000"
            + "01",
            Convert.ToHexString(_disk.Content(FilterFile())[9..^4]));
    }

    public void Dispose() => _tree.Dispose();

    private static byte[] KeyOf(long number) => Encoding.UTF8.GetBytes($"row {number:D12}");

    private static byte[] ADeliveredJob()
    {
        var writer = new ByteWriter();
        writer.U8(1);
        writer.U8((byte)JobState.Delivered);
        writer.VarI64(1_000);
        return writer.Written.ToArray();
    }

    private static List<string> ScanOf(IRowStore store)
    {
        var rows = new List<StoredRow>();
        store.Scan([], [0xFF], int.MaxValue, rows);
        rows.RemoveAll(static row => row.IsDeleted);
        return rows.ConvertAll(static row => Encoding.UTF8.GetString([.. row.Key.Span, .. row.Value.Span]));
    }

    private static List<string?> LookupsOf(IRowStore store) => [.. Enumerable.Range(0, 2_000)
        .Select(number => store.TryGet(KeyOf(number), out var value) ? Encoding.UTF8.GetString(value.Span) : null)];

    private string FilterFile() => _disk.Files(Directory).Single(static path => Path.GetExtension(path) == ".keys");

    private void Fill(int count, int valueBytes = 40)
    {
        for (var number = 0; number < count; number++)
        {
            _tree.Put(KeyOf(number), new byte[valueBytes]);
        }

        Checkpoint();
    }

    private void Checkpoint(PurgeFilter floors = default, long jobBytes = long.MaxValue)
    {
        _tree.Freeze();
        _tree.Merge(floors, jobBytes);
    }

    private static JobStoreOptions OptionsOf(int mergeSegmentsMin) =>
        new() { SegmentKibMin = 1, MergeSegmentsMin = mergeSegmentsMin, SparseStep = 16, FilterKibMax = 4 };

    private void Restart()
    {
        _tree.Dispose();
        _tree = RowTree.Open(_disk, Directory, _options);
    }
}
