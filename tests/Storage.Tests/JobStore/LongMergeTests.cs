using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>A long compaction delays no checkpoint.</summary>
public sealed class LongMergeTests : IDisposable
{
    private const string Directory = "/store/rows";
    private const int RowCount = 200;
    private static readonly JobStoreOptions Options = new() { SegmentKibMin = 1 };
    private readonly SimFileSystem _disk = new();
    private readonly Queue<Action> _later = new();
    private readonly StoreResources _shared;
    private RowTree _tree;

    public LongMergeTests()
    {
        _shared = new StoreResources(new StoreLimits { ShortMergeBytesMax = 100 }) { RunLongMerge = _later.Enqueue };
        _tree = RowTree.Open(_disk, Directory, Options, _shared);
        for (byte version = 1; version <= 4; version++)
        {
            Write(version);
            _tree.Merge();
        }
    }

    [Fact]
    public async Task A_checkpoint_is_durable_before_the_compaction_that_it_interrupts_has_ended()
    {
        using var waiting = new ManualResetEventSlim();
        _tree.Turns.OnWait = waiting.Set;
        Task? checkpoint = null;
        var counts = new List<int>();
        Write(version: 5);
        _disk.Before = (operation, path) =>
        {
            if (checkpoint is null)
            {
                checkpoint = Task.Run(() => _tree.Merge());
                waiting.Wait(TestContext.Current.CancellationToken);
            }
            else if (operation == SimFileOperation.Rename)
            {
                counts.Add(_tree.SegmentCount);
            }
        };

        Assert.Single(_later)();
        await checkpoint!;

        Assert.Equal([5, 2], counts);
        ShouldRestartWith(version: 5);
    }

    [Fact]
    public void Segments_that_pile_up_stop_new_work_first_and_then_make_a_checkpoint_compact()
    {
        for (byte version = 5; version <= 100; version++)
        {
            Write(version);
            _tree.Merge();
            Assert.InRange(_tree.SegmentCount, 1, 64);
            Assert.Equal(_tree.SegmentCount >= 32, _tree.IsBehind);
        }

        Assert.True(_tree.IsBehind);
        Assert.Single(_later)();
        Assert.False(_tree.IsBehind);
        ShouldRestartWith(version: 100);
    }

    [Fact]
    public void The_next_checkpoint_reports_a_failed_compaction_and_can_be_repeated()
    {
        _disk.Before = static (_, _) => throw new IOException("a passing error");
        _later.Dequeue()();
        _disk.Before = null;
        Write(version: 5);

        Assert.Throws<DiskUnavailableException>(() => _tree.Merge());
        _tree.Merge();
        _later.Dequeue()();

        Assert.Equal(1, _tree.SegmentCount);
        ShouldRestartWith(version: 5);
    }

    [Fact]
    public void The_compaction_of_a_closed_tree_touches_no_file()
    {
        _tree.Dispose();
        var before = _disk.Files(Directory);

        _later.Dequeue()();

        Assert.Equal(before, _disk.Files(Directory));
        ShouldRestartWith(version: 4);
    }

    public void Dispose()
    {
        _tree.Dispose();
        _shared.Dispose();
    }

    private void Write(byte version)
    {
        for (byte number = 0; number < RowCount; number++)
        {
            _tree.Put([number], [version]);
        }

        _tree.Freeze();
    }

    private void ShouldRestartWith(byte version)
    {
        _tree.Dispose();
        _tree = RowTree.Open(_disk, Directory, Options, _shared);
        var rows = new List<StoredRow>();
        _tree.Scan([], [0xFF], int.MaxValue, rows);
        Assert.Equal(Enumerable.Repeat(version, RowCount), rows.Select(static row => row.Value.Span[0]));
    }
}
