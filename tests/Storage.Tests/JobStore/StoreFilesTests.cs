using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>The scrub, the probe and the erasure of one store.</summary>
public sealed class StoreFilesTests : IDisposable
{
    private const string Directory = "/store/1-7/rows-1";
    private const int PageBytes = 4_096;
    private const int RowCount = 100;
    private static readonly JobStoreOptions Options = new() { SegmentKibMin = 8, MergeSegmentsMin = 6 };
    private readonly SimFileSystem _disk = new();
    private RowTree _tree;

    /// <summary>Two bottom segments, and a top one whose tombstone hides row 1.</summary>
    public StoreFilesTests()
    {
        _disk.CreateDirectory(Directory);
        _tree = RowTree.Open(_disk, Directory, Options);
        for (byte row = 0; row < RowCount; row++)
        {
            _tree.Put([row], ValueOf(row));
            if (row % 50 == 49)
            {
                Checkpoint();
            }
        }

        _tree.Delete([1]);
        Checkpoint();
        Assert.Equal(3, _tree.SegmentCount);
    }

    private bool HasRemovedRow => _disk.Files(Directory)
        .Any(path => _disk.Content(path).IndexOf(ValueOf(1).AsSpan(0, 16)) >= 0);

    [Fact]
    public void A_probe_passes_the_caches_and_reads_nothing_once_the_store_is_closed()
    {
        _tree.Files.Probe();

        _disk.Files(Directory).ToList().ForEach(_disk.DeleteFile);

        Assert.ThrowsAny<IOException>(_tree.Files.Probe);
        _tree.Dispose();
        _tree.Files.Probe();
    }

    [Fact]
    public void A_scrub_finds_a_flipped_bit_in_any_page_and_repairs_a_derived_file()
    {
        Assert.InRange(Scrub(), _tree.Files.Bytes * 99 / 100, _tree.Files.Bytes);
        foreach (var path in _disk.Files(Directory).Where(static path => Path.GetExtension(path) != ".keys"))
        {
            for (var at = 0; at < _disk.Content(path).Length; at += PageBytes)
            {
                _disk.Flip(path, at, 3);

                Assert.Contains(path, Assert.Single(StoreInspector.Verify(_disk, "/store", out _)));
                if (Path.GetFileName(path).Split('.') is ["manifest"] or [_, "index", _])
                {
                    Scrub();
                    Assert.Empty(StoreInspector.Verify(_disk, "/store", out _));
                    continue;
                }

                Assert.Contains(path, Assert.Throws<StoreDamagedException>(() => Scrub()).Message);
                _disk.Flip(path, at, 3);
            }
        }

        Assert.Empty(StoreInspector.Verify(_disk, "/store", out _));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(PageBytes)]
    public void A_scrub_finds_a_file_that_was_cut_between_two_pages(int bytes)
    {
        using (var file = _disk.Open(LargestFile(), FileOpening.ReadWrite))
        {
            file.SetLength(bytes);
        }

        Assert.Throws<StoreDamagedException>(() => Scrub());
    }

    [Fact]
    public void A_failed_read_is_no_damage()
    {
        _disk.Before = static (_, _) => throw new IOException("a passing error");

        Assert.Throws<IOException>(() => Scrub());

        _disk.Before = null;
    }

    [Fact]
    public void A_scrub_ends_although_merges_replace_its_segments()
    {
        var step = _tree.Files.Scrub(default, PageBytes);

        Assert.True(_tree.Files.TryErase(default));

        Assert.Null(_tree.Files.Scrub(step.Next!.Value, PageBytes).Next);
    }

    [Fact]
    public void An_erasure_removes_hidden_rows_and_then_writes_nothing()
    {
        Assert.True(HasRemovedRow);
        _tree.Put([200], [1]);

        Assert.True(_tree.Files.TryErase(default));
        var files = _disk.Files(Directory);
        Assert.True(_tree.Files.TryErase(default));

        Assert.False(HasRemovedRow);
        Assert.Equal(files, _disk.Files(Directory));
        Assert.True(_tree.TryGet([200], out _));
        ShouldRestartWithCheckpoint();
    }

    [Fact]
    public void An_erasure_is_not_complete_while_a_snapshot_reads_the_old_files()
    {
        using (_tree.Snapshot())
        {
            Assert.False(_tree.Files.TryErase(default));
        }

        Assert.True(_tree.Files.TryErase(default));
        Assert.False(HasRemovedRow);
    }

    [Fact]
    public async Task A_checkpoint_during_an_erasure_keeps_its_rows()
    {
        using var waiting = new ManualResetEventSlim();
        _tree.Turns.OnWait = waiting.Set;
        Task? checkpoint = null;
        _tree.Delete([2]);
        _tree.Freeze();
        _disk.Before = (_, _) =>
        {
            if (checkpoint is null)
            {
                checkpoint = Task.Run(() => _tree.Merge());
                waiting.Wait(TestContext.Current.CancellationToken);
            }
        };

        Assert.True(_tree.Files.TryErase(default));
        await checkpoint!;

        Assert.False(HasRemovedRow);
        ShouldRestartWithCheckpoint(rowCount: RowCount - 2);
    }

    [Fact]
    public void A_crash_at_any_file_operation_of_an_erasure_loses_no_row()
    {
        var draws = new SplitMix64(1);
        var isErased = false;
        for (var crashAt = 1; !isErased; crashAt++)
        {
            using var run = new StoreFilesTests();
            isErased = run.TryEraseUntil(crashAt);
            run._disk.Kill();
            run._tree.Dispose();
            run._disk.Restart(crashAt % 2 == 0 ? CrashKind.OutOfOrder : CrashKind.DropAll, ref draws);
            run._tree = RowTree.Open(run._disk, Directory, Options);

            Assert.True(run._tree.Files.TryErase(default));
            Assert.False(run.HasRemovedRow);
            run.ShouldRestartWithCheckpoint();
        }
    }

    public void Dispose() => _tree.Dispose();

    private static byte[] ValueOf(int row)
    {
        var value = new byte[300];
        new Random(row).NextBytes(value);
        return value;
    }

    private bool TryEraseUntil(int operations)
    {
        _disk.Before = (operation, _) =>
        {
            if (operation != SimFileOperation.Read && --operations <= 0)
            {
                _disk.Kill();
                throw new IOException("a crash");
            }
        };
        try
        {
            return _tree.Files.TryErase(default);
        }
        catch (IOException)
        {
            return false;
        }
        finally
        {
            _disk.Before = null;
        }
    }

    private string LargestFile() => _disk.Files(Directory).MaxBy(path => _disk.Content(path).Length)!;

    private void Checkpoint()
    {
        _tree.Freeze();
        _tree.Merge();
    }

    /// <summary>Runs a pass, one page at a time, and returns the size that it has covered.</summary>
    private long Scrub()
    {
        var bytes = 0L;
        for (ScrubPlace? place = default(ScrubPlace); place is not null;)
        {
            var step = _tree.Files.Scrub(place.Value, PageBytes);
            place = step.Next;
            bytes += step.Bytes;
        }

        return bytes;
    }

    private void ShouldRestartWithCheckpoint(int rowCount = RowCount - 1)
    {
        _tree.Dispose();
        _tree = RowTree.Open(_disk, Directory, Options);
        var rows = new List<StoredRow>();
        _tree.Scan([], [0xFF], int.MaxValue, rows);
        rows.RemoveAll(static row => row.IsDeleted);
        Assert.Equal(rowCount, rows.Count);
        Assert.All(rows, static row => Assert.Equal(ValueOf(row.Key.Span[0]), row.Value.ToArray()));
    }
}
