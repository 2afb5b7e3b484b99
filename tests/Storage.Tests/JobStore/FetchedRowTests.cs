using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>The row that was fetched is the row that is read. Each row has its own block, and none is cached.</summary>
public sealed class FetchedRowTests : IDisposable
{
    private const string Directory = "/store/rows";
    private const byte LargeRow = 99;
    private readonly SimFileSystem _disk = new();
    private readonly StoreResources _shared = new(new StoreLimits());
    private readonly RowTree _tree;

    public FetchedRowTests()
    {
        _tree = RowTree.Open(_disk, Directory, new JobStoreOptions { SegmentKibMin = 1 }, _shared);
        for (byte number = 0; number <= LargeRow; number++)
        {
            _tree.Put(IdOf(number), new byte[number == LargeRow ? 50_000 : 4_090]);
        }

        _tree.Put([RowSpace.Due], [1]);
        Checkpoint();
    }

    private IRowCache Cache => _tree.Cache!;

    [Fact]
    public void In_a_cold_store_each_row_is_searched_once_and_never_by_its_owner()
    {
        FetchAndRead(first: 0, count: 10);
        var searchCount = _shared.SearchCount;
        var ownerCount = _shared.OwnerSearchCount;

        FetchAndRead(first: 10, count: 50);

        Assert.Equal(searchCount + 50, _shared.SearchCount);
        Assert.Equal(ownerCount, _shared.OwnerSearchCount);
    }

    [Fact]
    public void Cached_blocks_need_no_fetch_for_a_due_job_and_soon_none_for_an_id()
    {
        FetchAndRead(first: 0, count: 30);

        Cache.LoadPage([], [0xFF], rowsMax: 1_000);

        Assert.True(Cache.Has([RowSpace.Due], out _));
        Assert.False(Cache.Has(IdOf(30), out _));
        FetchAndRead(first: 30, count: 16);
        Assert.True(Cache.Has(IdOf(50), out _));
    }

    [Fact]
    public void The_claims_of_one_block_cost_the_owner_one_search_and_the_fetch_two()
    {
        var keys = Enumerable.Range(0, 20).Select(static number => new[] { RowSpace.Due, (byte)number }).ToList();
        keys.ForEach(key => _tree.Put(key, [1]));
        Checkpoint();

        Assert.All(keys, key => Assert.False(Cache.Has(key, out _)));
        keys.ForEach(key => Cache.Load(key));
        Assert.All(keys, key => Assert.True(_tree.TryGet(key, out _)));

        Assert.Equal(1, _shared.OwnerSearchCount);
        Assert.Equal(3, _shared.SearchCount);
    }

    [Fact]
    public void Scans_need_no_block_of_a_segment_until_they_reach_its_next_due_job()
    {
        _tree.Put([RowSpace.Due, 50], [1]);
        Checkpoint();
        Cache.LoadPage([RowSpace.Due, 1], [RowSpace.Due, 2], rowsMax: 10);

        _shared.Blocks.ReleaseIdle(nowSeconds: 1, idleSeconds: 0);

        Assert.True(Cache.HasPage([RowSpace.Due, 2], [RowSpace.Due, 50], rowsMax: 10));
        Assert.False(Cache.HasPage([RowSpace.Due, 2], [RowSpace.Due, 51], rowsMax: 10));
    }

    [Fact]
    public void A_large_row_needs_one_fetch_and_stays_in_its_blocks()
    {
        FetchAndRead(first: 0, count: 30);
        var bytes = _shared.Rows.Bytes;

        FetchAndRead(LargeRow, count: 1);

        Assert.InRange(_shared.Rows.Bytes - bytes, 1, 100);
    }

    [Fact]
    public void A_fetched_row_outlasts_its_blocks_and_a_checkpoint()
    {
        Cache.Load(IdOf(1));

        _shared.Blocks.ReleaseIdle(nowSeconds: 1, idleSeconds: 0);
        _tree.Delete(IdOf(2));
        Checkpoint();

        Assert.True(_tree.TryGet(IdOf(1), out _));
        Assert.Equal(1, _shared.SearchCount);
    }

    [Fact]
    public async Task Loads_on_another_thread_bring_no_replaced_row_back()
    {
        for (byte number = 0; number < 20; number++)
        {
            var key = IdOf(number);
            var load = Task.Run(() => Cache.Load(key), TestContext.Current.CancellationToken);
            _tree.Put(key, [number]);
            Checkpoint();
            await load;

            Assert.True(_tree.TryGet(key, out var value));
            Assert.Equal([number], value.ToArray());
        }
    }

    [Fact]
    public void A_load_that_meets_damage_leaves_no_result()
    {
        var rows = _disk.Files(Directory).Single(static path => path.EndsWith(".data.z", StringComparison.Ordinal));
        _disk.Flip(rows, 20, 1);

        Assert.Throws<StoreDamagedException>(() => Cache.Load(IdOf(0)));

        Assert.Throws<StoreDamagedException>(() => _tree.TryGet(IdOf(0), out _));
    }

    public void Dispose()
    {
        _tree.Dispose();
        _shared.Dispose();
    }

    private static byte[] IdOf(int number) => [RowSpace.Jobs, (byte)number];

    private void Checkpoint()
    {
        _tree.Freeze();
        _tree.Merge();
    }

    private void FetchAndRead(int first, int count)
    {
        foreach (var key in Enumerable.Range(first, count).Select(IdOf))
        {
            if (!Cache.TryPeek(key, out _))
            {
                Cache.Load(key);
            }

            Assert.True(Cache.TryPeek(key, out _));
            Assert.True(_tree.TryGet(key, out _));
            Assert.Equal(0, _shared.BlockingReadCount);
        }
    }
}
