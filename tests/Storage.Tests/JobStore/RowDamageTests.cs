using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>Whatever a disk makes of a store's files: a read gives the right row, or says that the store is damaged.
/// </summary>
public sealed class RowDamageTests
{
    private const string Rows = ReplicaRun.Directory + "/rows-1";
    private static readonly JobStoreOptions Options = new() { SparseStep = 16, BlockKib = 4 };

    [Fact]
    public void A_flipped_bit_in_any_block_of_a_large_tree_is_found_by_the_read_that_meets_it()
    {
        var (disk, truth) = ALargeTree();
        var draw = new SplitMix64(8);
        var (found, blocks) = (0, 0);
        foreach (var (path, bytes) in disk.Files.Where(static file => IsPaged(file.Key)))
        {
            for (var block = 0; block < bytes.Length; block += PageFile.PageBytes)
            {
                var at = (int)draw.Between(block, Math.Min(block + PageFile.PageBytes, bytes.Length) - 1);
                var harmed = disk.With(path, StoredDisk.Flipped(bytes, at, (int)draw.Below(8)));
                found += IsFound(harmed, truth, $"{path} byte {at}") ? 1 : 0;
                blocks++;
            }
        }

        Assert.True(blocks > 100, $"{blocks} blocks");
        Assert.Equal(blocks, found);
    }

    [Fact]
    public void A_merge_over_a_flipped_bit_fails_or_leaves_the_right_rows()
    {
        var (disk, truth) = ALargeTree();
        var failed = 0;
        var (path, bytes) = disk.Files.MaxBy(static file => file.Value.Length);
        for (var at = 100; at < bytes.Length; at += 16 * PageFile.PageBytes)
        {
            var harmed = disk.With(path, StoredDisk.Flipped(bytes, at, at % 8));
            failed += MergeOver(harmed, truth, $"{path} byte {at}") ? 0 : 1;
        }

        Assert.True(failed > 5, $"{failed} merges failed");
    }

    [Fact]
    public void A_flip_or_cut_anywhere_in_any_file_of_a_store_never_gives_wrong_rows()
    {
        var (disk, truth) = ASmallStore();
        var draw = new SplitMix64(9);
        foreach (var (path, bytes) in disk.Files)
        {
            for (var step = 0; step < 24; step++)
            {
                var at = (int)draw.Below(bytes.Length);
                var isFlip = step % 3 > 0;
                var harmed = isFlip ? StoredDisk.Flipped(bytes, at, (int)draw.Below(8)) : bytes[..at];
                var where = $"{path} {(isFlip ? "flipped" : "cut")} at {at}";
                var isFound = IsFound(disk.With(path, harmed), truth, where);
                Assert.True(isFound || !isFlip || !IsPaged(path), $"{where}: not found");
            }
        }
    }

    [Fact]
    public void A_segment_that_was_cut_between_two_pages_is_damaged()
    {
        var (disk, _) = ALargeTree();
        foreach (var (path, bytes) in disk.Files.Where(static file => IsPaged(file.Key)))
        {
            for (var length = 0; length < bytes.Length; length += 8 * PageFile.PageBytes)
            {
                var harmed = disk.With(path, bytes[..length]);

                Assert.Throws<StoreDamagedException>(() => ReplicaStore.Open(harmed, ReplicaRun.Directory, Options));
            }
        }
    }

    [Fact]
    public void An_intact_segment_may_end_between_two_pages()
    {
        var draw = new SplitMix64(1);
        var noise = Enumerable.Range(0, PageFile.PageBytes).Select(_ => (byte)draw.Next()).ToArray();
        var fileSizes = new List<int>();

        for (var length = noise.Length - 64; length < noise.Length; length++)
        {
            List<byte> content = [];
            using var writer = new BlockWriter(new PageFile(new MemoryFile("", content)), noise.Length);
            writer.Append(noise.AsSpan(0, length));
            writer.Finish();
            using var file = BlockFile.Open(new PageFile(new MemoryFile("", content)));
            Assert.Equal(length, file.Length);
            fileSizes.Add(content.Count);
        }

        Assert.Contains(PageFile.PageBytes, fileSizes);
    }

    [Fact]
    public void A_damaged_index_gives_no_wrong_row_and_a_truncated_one_is_rebuilt()
    {
        var (disk, truth) = ALargeTree();
        var (path, bytes) = disk.Files.Single(static file => IsIndex(file.Key));

        for (var at = 0; at < bytes.Length; at += PageFile.PageBytes / 2)
        {
            var flipped = disk.With(path, StoredDisk.Flipped(bytes, at, at % 8));
            ShouldBeRightOrFound(flipped, truth, $"byte {at}");
            Assert.False(IsFound(disk.With(path, bytes[..at]), truth, $"cut at {at}"));
        }
    }

    [Theory]
    [InlineData(".head.z")]
    [InlineData(".data.z")]
    public void A_segment_without_one_of_its_files_is_damaged(string suffix)
    {
        var (disk, _) = ASmallStore();
        var harmed = disk.Copy();
        harmed.DeleteFile(disk.Files.Keys.First(path => path.EndsWith(suffix, StringComparison.Ordinal)));

        Assert.Throws<StoreDamagedException>(() => ReplicaStore.Open(harmed, ReplicaRun.Directory, Options));
    }

    /// <summary>Reads all rows in each way there is.</summary>
    /// <returns>Whether a read said that the store is damaged; if none did, all rows were right.</returns>
    private static bool IsFound(SimFileSystem harmed, List<StoredRow> truth, string where)
    {
        try
        {
            using var store = ReplicaStore.Open(harmed, ReplicaRun.Directory, Options);
            var isFound = Reads(() => ScanAll(store.Rows), rows => IsTruth(rows, truth), where);
            isFound |= Reads(() => ReadSnapshot(store.Rows), rows => IsTruth(rows, truth), where);
            foreach (var row in truth)
            {
                isFound |= Reads(
                    () => store.Rows.TryGet(row.Key.Span, out var value) ? value : default,
                    value => value.Span.SequenceEqual(row.Value.Span),
                    where);
            }

            // Only a merge reads the positions of rows.
            store.Rows.Put(truth[0].Key.Span, truth[0].Value.Span);
            store.Rows.Freeze();
            store.Rows.Merge(jobBytes: long.MinValue);
            return isFound;
        }
        catch (StoreDamagedException)
        {
            return true;
        }
    }

    private static bool Reads<T>(Func<T> read, Predicate<T> isRight, string where)
    {
        try
        {
            Assert.True(isRight(read()), $"{where}: wrong rows");
            return false;
        }
        catch (StoreDamagedException)
        {
            return true;
        }
    }

    /// <summary>Merges one more row in.</summary>
    /// <returns>Whether the merge succeeded.</returns>
    private static bool MergeOver(SimFileSystem harmed, List<StoredRow> truth, string where)
    {
        try
        {
            using var rows = RowTree.Open(harmed, Rows, Options);
            rows.Put(truth[0].Key.Span, truth[0].Value.Span);
            rows.Freeze();
            rows.Merge();
            Assert.True(IsTruth(ScanAll(rows), truth), $"{where}: wrong rows");
            return true;
        }
        catch (StoreDamagedException)
        {
            return false;
        }
    }

    private static List<StoredRow> ScanAll(RowTree rows)
    {
        var found = new List<StoredRow>();
        rows.Scan([], [0xFF, 0xFF], int.MaxValue, found);
        return found.FindAll(static row => !row.IsDeleted);
    }

    private static List<StoredRow> ReadSnapshot(RowTree rows)
    {
        var found = new List<StoredRow>();
        using var snapshot = rows.Snapshot();
        while (snapshot.TryRead(out var row))
        {
            found.Add(row);
        }

        return found;
    }

    private static void ShouldBeRightOrFound(SimFileSystem disk, List<StoredRow> truth, string where) =>
        _ = IsFound(disk, truth, where);

    private static bool IsTruth(List<StoredRow> rows, List<StoredRow> truth) =>
        rows.Count == truth.Count && rows.Zip(truth).All(static pair => StoredDisk.IsTheSame(pair.First, pair.Second));

    private static bool IsPaged(string path) => Path.GetExtension(path) == ".z" && !IsIndex(path);

    private static bool IsIndex(string path) => path.EndsWith(".index.z", StringComparison.Ordinal);

    private static (StoredDisk Disk, List<StoredRow> Rows) ALargeTree()
    {
        var disk = new SimFileSystem();
        var draw = new SplitMix64(7);
        disk.CreateDirectory("/data/store");
        using var store = ReplicaStore.Open(disk, ReplicaRun.Directory, Options);
        for (var number = 0; number < 1_200; number++)
        {
            var value = new byte[draw.Between(200, 500)];
            for (var at = 0; at < value.Length; at++)
            {
                value[at] = (byte)draw.Next();
            }

            store.Rows.Put(System.Text.Encoding.UTF8.GetBytes($"row {number:D6}"), value);
        }

        store.Rows.Freeze();
        store.Rows.Merge();
        return (new StoredDisk(disk), ScanAll(store.Rows));
    }

    private static (StoredDisk Disk, List<StoredRow> Rows) ASmallStore()
    {
        var disk = new SimFileSystem();
        using var run = new ReplicaRun(disk);
        foreach (var entry in JobScript.Draw(seed: 5, entries: 90, ids: 120))
        {
            run.Apply(entry);
            if (run.Applied.Value % 30 == 0)
            {
                run.Checkpoint();
            }
        }

        return (new StoredDisk(disk), ScanAll(run.Store.Rows));
    }
}
