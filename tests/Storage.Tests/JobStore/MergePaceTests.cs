using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>Two trees have queued a long compaction. Each reading of the clock takes 2 ms, with some searches.
/// </summary>
public sealed class MergePaceTests : TimeProvider, IDisposable
{
    private static readonly JobStoreOptions Options = new() { SegmentKibMin = 1 };
    private readonly Queue<Action> _later = new();
    private readonly List<TimeSpan> _rests = [];
    private readonly StoreResources _shared;
    private readonly RowTree _first;
    private readonly RowTree _second;
    private long _nowMs;
    private int _searchesPerReading = 20;

    public MergePaceTests()
    {
        _shared = new StoreResources(new StoreLimits { ShortMergeBytesMax = 100 })
        {
            RunLongMerge = _later.Enqueue,
            Time = this,
            Rest = _rests.Add,
        };
        _first = RowTree.Open(new SimFileSystem(), "/store/rows", Options, _shared);
        _second = RowTree.Open(new SimFileSystem(), "/store/rows", Options, _shared);
        AddSegments(_first, count: 4);
        AddSegments(_second, count: 4);
    }

    public override long TimestampFrequency => 1_000;

    [Fact]
    public void A_long_compaction_rests_beside_many_lookups_but_a_checkpoint_does_not()
    {
        _later.Dequeue()();
        AddSegments(_first, count: 1);

        Assert.Equal([50, 30, 30], _rests.Select(static rest => rest.TotalMilliseconds));
        Assert.Equal(2, _first.SegmentCount);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(20, 300_000)]
    public void It_does_not_rest_beside_few_lookups_or_after_five_minutes(int searchesPerReading, long waitMs)
    {
        _searchesPerReading = searchesPerReading;
        for (var end = _nowMs + 1_000 + waitMs; _nowMs < end;)
        {
            _ = GetTimestamp();
        }

        _later.Dequeue()();

        Assert.Empty(_rests);
    }

    [Theory]
    [InlineData(12, long.MaxValue)]
    [InlineData(1, 0)]
    public void It_does_not_rest_while_another_tree_has_many_segments_or_much_garbage(int count, long jobBytes)
    {
        AddSegments(_second, count, jobBytes);

        _later.Dequeue()();
        _second.Dispose();
        _later.Dequeue()();

        Assert.Empty(_rests);
        Assert.False(_shared.HasUrgentMerge);
    }

    public override long GetTimestamp()
    {
        for (var i = 0; i < _searchesPerReading; i++)
        {
            _shared.CountSearch(DiskAccess.Background);
        }

        _nowMs += 2;
        return _nowMs;
    }

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
        _shared.Dispose();
    }

    private static void AddSegments(RowTree tree, int count, long jobBytes = long.MaxValue)
    {
        for (var segment = 0; segment < count; segment++)
        {
            for (byte number = 0; number < 200; number++)
            {
                tree.Put([number], [1]);
            }

            tree.Freeze();
            tree.Merge(jobBytes: jobBytes);
        }
    }
}
