using System.Text;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Rows;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>Reads cost few blocks and fixed memory, and their results do not depend on the cache.</summary>
public sealed class LookupTests : IDisposable
{
    private const string Directory = "/store/rows";
    private readonly SimFileSystem _disk = new();
    private readonly MemoryRowStore _model = new();
    private readonly JobStoreOptions _options = new() { SegmentKibMin = 1 };
    private SplitMix64 _draw = new(4);
    private StoreResources _shared = new(new StoreLimits());
    private RowTree _tree;

    public LookupTests() => _tree = RowTree.Open(_disk, Directory, _options, _shared);

    [Theory]
    [InlineData(20_000, 10)]
    [InlineData(2_000, 2_000)]
    [InlineData(40, 200_000)]
    public void A_cold_lookup_reads_the_index_once_and_the_rows_once(int rowCount, int valueBytes)
    {
        Fill(rowCount, valueBytes);

        for (var number = 0; number < rowCount; number += rowCount / 20)
        {
            Restart(new StoreLimits());
            Assert.True(_tree.TryGet(KeyOf(number), out _));
            Assert.Equal(2, _shared.BlockingReadCount);
            Assert.InRange(_shared.Blocks.Bytes, valueBytes, valueBytes + (4 * 4_096));
        }
    }

    [Theory]
    [InlineData(4, 1)]
    [InlineData(5, 7)]
    [InlineData(16, 64)]
    public void Reads_are_right_with_any_size_of_rows_blocks_and_cache(int blockKib, int slotCount)
    {
        _options.BlockKib = blockKib;
        var limits = new StoreLimits { CacheBytesMax = (slotCount * 4_096 * 16 / 15) + 1 };
        Restart(limits);

        for (var round = 0; round < 11; round++)
        {
            for (var change = 0; change < 200; change++)
            {
                Put(_draw.Below(1_000), (int)_draw.Below(1L << (int)_draw.Between(1, 16)));
            }

            var deleted = KeyOf(_draw.Below(1_000));
            _tree.Delete(deleted);
            _model.Delete(deleted);
            Checkpoint();
            ShouldMatchModel();
        }

        Assert.Equal(slotCount * 4_096, _shared.Blocks.Bytes);
        Assert.InRange(_shared.CacheBytes, _shared.Blocks.Bytes + 1, limits.CacheBytesMax);
    }

    [Fact]
    public void After_a_load_the_owner_of_the_rows_reads_no_disk()
    {
        Fill(3_000, valueBytes: 300);
        Fill(300, valueBytes: 6_000);
        var cache = _tree.Cache!;
        Assert.False(cache.Has(KeyOf(999), out _));
        Assert.False(cache.HasPage(KeyOf(2), [0xFF], rowsMax: 900));
        Assert.Equal(0, _shared.ReadCount);

        cache.Load(KeyOf(999));
        cache.LoadPage(KeyOf(2), [0xFF], rowsMax: 900);

        Assert.True(cache.Has(KeyOf(999), out var exists) && exists && _tree.TryGet(KeyOf(999), out _));
        Assert.True(cache.HasPage(KeyOf(2), [0xFF], rowsMax: 900) && _tree.ScanPage(KeyOf(2), [0xFF], 900, []));
        Assert.Equal(0, _shared.BlockingReadCount);
    }

    [Fact]
    public void A_page_of_large_rows_ends_early_even_if_they_are_deleted()
    {
        Fill(9, valueBytes: 200_000);
        _tree.Delete(KeyOf(1));
        _tree.Delete(KeyOf(2));
        var rows = new List<StoredRow>();

        Assert.True(_tree.ScanPage([], [0xFF], rowsMax: 1_000, rows));

        Assert.Equal([false, true, true], rows.Select(static row => row.IsDeleted));
    }

    [Fact]
    public void Filters_shrink_to_their_limit_and_lose_no_key()
    {
        Fill(20_000, valueBytes: 10);
        var bytesMax = _shared.Indexes.Bytes / 5;

        Restart(new StoreLimits { IndexBytesMax = bytesMax });

        Assert.InRange(_shared.Indexes.Bytes, 1, bytesMax);
        Assert.False(_shared.Indexes.IsFull);
        ShouldMatchModel();
    }

    [Fact]
    public void Indexes_beyond_their_limit_are_reported_until_they_are_closed()
    {
        Fill(20_000, valueBytes: 10);

        Restart(new StoreLimits { IndexBytesMax = 100 });

        Assert.True(_shared.Indexes.IsFull);
        ShouldMatchModel();
        _tree.Dispose();
        Assert.Equal(0, _shared.Indexes.Bytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_segment_without_an_index_opens_even_on_a_full_disk(bool isFull)
    {
        Fill(5_000, valueBytes: 100);
        var index = IndexPath();
        _tree.Dispose();
        _disk.DeleteFile(index);
        _disk.CapacityBytes = isFull ? _disk.UsedBytes : long.MaxValue;

        Restart(new StoreLimits());

        ShouldMatchModel();
        Assert.Equal(!isFull, _disk.FileExists(index));
    }

    [Fact]
    public void An_index_has_its_documented_bytes()
    {
        List<byte> content = [];
        using var writer = new IndexWriter(new PageFile(new MemoryFile("", content)), dataBlockBytes: 16, 512);

        writer.Add("aa"u8, valueBytes: 4);
        writer.Add("ab"u8, valueBytes: 0);
        writer.Add("ba"u8, valueBytes: 20);
        writer.Finish(segment: 7);

        using var file = BlockFile.Open(new PageFile(new MemoryFile("", content)));
        using var bytes = new PooledBytes();
        file.ReadBlocks(0, (int)file.Length, bytes);
        Assert.Equal(
            "00" + "00080402040200" + "016216020214" + "00000E"
            + "01" + "0700000000000000" + "0300000000000000" + "1E00000000000000" + "0E00000000000000",
            Convert.ToHexString(bytes.Span));
    }

    public void Dispose()
    {
        _tree.Dispose();
        _shared.Dispose();
    }

    /// <summary>Many keys are prefixes of others.</summary>
    private static byte[] KeyOf(long number) => Encoding.UTF8.GetBytes($"row {number}");

    private string IndexPath() =>
        _disk.Files(Directory).Single(static path => path.EndsWith(".index.z", StringComparison.Ordinal));

    private void ShouldMatchModel()
    {
        var expected = new List<StoredRow>();
        _model.Scan([], [0xFF], int.MaxValue, expected);
        var rows = new List<StoredRow>();
        byte[] from = [];
        while (_tree.ScanPage(from, [0xFF], (int)_draw.Between(1, 400), rows))
        {
            from = [.. rows[^1].Key.Span, 0];
        }

        rows.RemoveAll(static row => row.IsDeleted);
        Assert.Equal(expected, rows, static (left, right) => StoredDisk.IsTheSame(left, right));
        foreach (var row in expected)
        {
            Assert.True(_tree.TryGet(row.Key.Span, out var value) && value.Span.SequenceEqual(row.Value.Span));
            Assert.False(_tree.TryGet([.. row.Key.Span, 0], out _));
        }
    }

    private void Put(long number, int valueBytes)
    {
        var value = new byte[valueBytes];
        for (var at = 0; at < value.Length; at += 7)
        {
            value[at] = (byte)_draw.Next();
        }

        _tree.Put(KeyOf(number), value);
        _model.Put(KeyOf(number), value);
    }

    private void Fill(int rowCount, int valueBytes)
    {
        for (var number = 0; number < rowCount; number++)
        {
            Put(number, valueBytes);
        }

        Checkpoint();
    }

    private void Checkpoint()
    {
        _tree.Freeze();
        _tree.Merge();
    }

    private void Restart(StoreLimits limits)
    {
        Dispose();
        _shared = new StoreResources(limits);
        _tree = RowTree.Open(_disk, Directory, _options, _shared);
    }
}
