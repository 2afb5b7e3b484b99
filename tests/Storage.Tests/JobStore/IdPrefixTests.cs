using System.Text;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>A scan for the schedules with a prefix skips the segments that have none, and never misses a row.</summary>
public sealed class IdPrefixTests : IDisposable
{
    private const string Directory = "/store/rows";
    private static readonly JobStoreOptions Options = new() { SegmentKibMin = 1 };
    private readonly SimFileSystem _disk = new();
    private readonly StoreResources _shared = new(new StoreLimits());
    private RowTree _tree;

    public IdPrefixTests() => _tree = RowTree.Open(_disk, Directory, Options, _shared);

    [Theory]
    [InlineData("a:", 5)]
    [InlineData("a:b", 5)]
    [InlineData("a:b:", 4)]
    [InlineData("a:b:c:", 3)]
    [InlineData("a:b:c:d:", 1)]
    [InlineData(":", 1)]
    [InlineData("b:", 0)]
    public void A_prefix_finds_its_rows_in_memory_on_disk_and_with_a_rebuilt_filter(string prefix, int count)
    {
        Put("a:b:", "a:b:c:", "a:b:c:d", "a:b:c:d:e", "a:bb:c", "a;", "ab:", "::");
        Assert.Equal(count, Find(prefix).Count);

        Checkpoint();
        Assert.Equal(count, Find(prefix).Count);

        Restart(() => _disk.DeleteFile(FilterFile()));
        Assert.Equal(count, Find(prefix).Count);
    }

    [Fact]
    public void A_tombstone_in_a_newer_segment_hides_a_row()
    {
        Put([.. Enumerable.Range(0, 2_000).Select(static number => $"order:{number}:pay")]);
        Checkpoint();

        _tree.Delete(KeyOf("order:7:pay"));
        Assert.Empty(Find("order:7:"));
        Checkpoint();

        Assert.Equal(2, _tree.SegmentCount);
        Assert.Empty(Find("order:7:"));
    }

    [Fact]
    public void Few_prefixes_without_rows_need_the_disk()
    {
        Put([.. Enumerable.Range(0, 2_000).Select(static number => $"order:{2 * number}:pay")]);
        Checkpoint();

        var coldCount = Enumerable.Range(0, 1_000).Select(static number => $"order:{(2 * number) + 1}:")
            .Count(prefix => !_tree.Cache!.HasPage(KeyOf(prefix), EndOf(prefix), rowsMax: 32));

        Assert.InRange(coldCount, 0, 100);
    }

    [Fact]
    public void A_filter_without_prefixes_hides_no_row()
    {
        Put("a:b");
        Checkpoint();
        var keys = KeyFilter.For(keyCount: 1, bitsPerKey: 12, bytesMax: 64);
        keys.Add(KeyFilter.HashOf(KeyOf("a:b")));
        var writer = new Core.Encoding.ByteWriter();
        writer.Raw(_disk.Content(FilterFile()).AsSpan(1, 3 * sizeof(long)));
        keys.Write(writer);

        Restart(() => CheckedFile.Replace(_disk, FilterFile(), writer.Written[..^1]));

        Assert.Single(Find("a:"));
        Assert.Equal(writer.Written[..^1], _disk.Content(FilterFile()).AsSpan(1..^4));
    }

    public void Dispose()
    {
        _tree.Dispose();
        _shared.Dispose();
    }

    private static byte[] KeyOf(string id) => [RowSpace.Schedules, .. Encoding.UTF8.GetBytes($"d:b\0c:x\0{id}")];

    private static byte[] EndOf(string prefix) => KeyOf(prefix[..^1] + (char)(prefix[^1] + 1));

    private string FilterFile() => _disk.Files(Directory).Single(static path => Path.GetExtension(path) == ".keys");

    private void Put(params string[] ids) => Array.ForEach(ids, id => _tree.Put(KeyOf(id), new byte[100]));

    private List<StoredRow> Find(string prefix)
    {
        var rows = new List<StoredRow>();
        _tree.ScanPage(KeyOf(prefix), EndOf(prefix), rowsMax: 32, rows);
        return rows.FindAll(static row => !row.IsDeleted);
    }

    private void Checkpoint()
    {
        _tree.Freeze();
        _tree.Merge();
    }

    private void Restart(Action change)
    {
        _tree.Dispose();
        change();
        _tree = RowTree.Open(_disk, Directory, Options, _shared);
    }
}
