using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Storage.Tests.JobStore;

/// <summary>An error at any file operation is never reported as damage, and costs no stored row.</summary>
public sealed class PassingErrorTests
{
    private const int Stored = 24;
    private const int Entries = 36;
    private const int Lasting = 1_000_000;
    private static readonly List<ReadOnlyMemory<byte>> Script = JobScript.Draw(seed: 5, Entries, ids: 70);
    private readonly Dictionary<long, UInt128> _hashes = [];
    private readonly StoredDisk _stored;
    private readonly List<byte[]> _parts = [];
    private bool _isBadSector;

    public PassingErrorTests()
    {
        var disk = new SimFileSystem();
        using var run = new ReplicaRun(disk);
        ApplyUpTo(run, Stored / 2).Checkpoint();
        ApplyUpTo(run, Stored).Checkpoint();
        _hashes[Stored] = run.Machine.ContentHash;
        _stored = new StoredDisk(disk);
        ApplyUpTo(run, Entries).Checkpoint();
        _hashes[Entries] = run.Machine.ContentHash;
        using var rows = run.Store.Rows.Snapshot();
        var writer = new SnapshotWriter(rows);
        for (var isLast = false; !isLast;)
        {
            var part = new byte[4_096];
            _parts.Add(part[..writer.Fill(part, out isLast)]);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Lasting)]
    public void An_error_while_a_store_is_opened_and_read_changes_no_file(int errorCount) =>
        FailEachOperation(errorCount, (files, _) =>
        {
            using var run = new ReplicaRun(files);
            Assert.Equal(_hashes[Stored], run.Machine.RecomputeContentHash());
        }, disk => Assert.Equal(FixedFilesOf(_stored), FixedFilesOf(new StoredDisk(disk))));

    [Theory]
    [InlineData(1)]
    [InlineData(Lasting)]
    public void An_error_in_a_checkpoint_leaves_the_old_or_the_new_rows(int errorCount) =>
        FailEachOperation(errorCount, (files, begin) =>
        {
            using var run = BeginCheckpoint(files);
            begin();
            run.Store.RunCheckpoint();
        }, ShouldHaveACheckpoint, isArmedAtOnce: false);

    [Fact]
    public void A_checkpoint_that_found_no_descriptors_succeeds_when_it_is_repeated()
    {
        for (var (nth, hasFailed) = (1, true); hasFailed; nth++)
        {
            var disk = _stored.Copy();
            var files = new FailingFileSystem(disk);
            using (var run = BeginCheckpoint(files))
            {
                files.Fail(nth, Lasting, FailingFileSystem.Errors[0]);
                var error = Record.Exception(run.Store.RunCheckpoint);
                Assert.True(error is null or DiskUnavailableException, $"operation {nth}: {error}");
                files.Heal();
                hasFailed = files.FailureCount > 0;

                run.Store.RunCheckpoint();

                Assert.Equal(_hashes[Entries], run.Machine.RecomputeContentHash());
            }

            using var again = new ReplicaRun(disk);
            Assert.Equal(_hashes[Entries], again.Machine.RecomputeContentHash());
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Lasting)]
    public void An_error_while_a_snapshot_is_installed_leaves_the_old_or_the_new_rows(int errorCount) =>
        FailEachOperation(errorCount, (files, _) =>
        {
            using var install = ReplicaInstall.Begin(files, ReplicaRun.Directory, ReplicaRun.SmallOptions);
            _parts.ForEach(part => Assert.Equal(ErrorCode.None, install.Take(part)));
            using var store = install.Finish();
            install.DeleteBefore();
        }, ShouldHaveACheckpoint);

    [Fact]
    public void Rows_whose_file_current_is_lost_are_not_deleted()
    {
        var disk = _stored.Copy();
        using (var install = ReplicaInstall.Begin(disk, ReplicaRun.Directory, ReplicaRun.SmallOptions))
        {
            _parts.ForEach(part => install.Take(part));
            install.Finish()!.Dispose();
            install.DeleteBefore();
        }

        disk.DeleteFile(ReplicaRun.Directory + "/current");
        var before = new StoredDisk(disk).Files;

        new ReplicaRun(disk).Dispose();

        Assert.Equal(before, new StoredDisk(disk).Files);
    }

    private static ReplicaRun ApplyUpTo(ReplicaRun run, int index)
    {
        while (run.Applied.Value < index)
        {
            run.Apply(Script[(int)run.Applied.Value]);
        }

        return run;
    }

    private static ReplicaRun BeginCheckpoint(FailingFileSystem files)
    {
        var run = ApplyUpTo(new ReplicaRun(files), Entries);
        run.BeginCheckpoint();
        return run;
    }

    /// <summary>A filter on a bad sector is built again, and can then be smaller.</summary>
    private Dictionary<string, byte[]> FixedFilesOf(StoredDisk disk) => disk.Files.ToDictionary(
        static file => file.Key,
        file => _isBadSector && file.Key.EndsWith(".keys", StringComparison.Ordinal) ? [] : file.Value);

    private void ShouldHaveACheckpoint(SimFileSystem disk)
    {
        using var run = new ReplicaRun(disk);
        Assert.Contains(run.Applied.Value, _hashes.Keys);
        Assert.Equal(_hashes[run.Applied.Value], run.Machine.RecomputeContentHash());
    }

    /// <summary>Runs work once for each of its file operations. The kinds of error take turns.</summary>
    private void FailEachOperation(
        int errorCount, Action<FailingFileSystem, Action> work, Action<SimFileSystem> check, bool isArmedAtOnce = true)
    {
        var nth = 0;
        for (var hasFailed = true; hasFailed;)
        {
            var disk = _stored.Copy();
            var files = new FailingFileSystem(disk);
            var kind = FailingFileSystem.Errors[++nth % FailingFileSystem.Errors.Count];
            _isBadSector = Core.Loop.BadSector.IsCauseOf(kind());
            files.Fail(nth, isArmedAtOnce ? errorCount : 0, kind);

            var error = Record.Exception(() => work(files, () => files.Fail(nth, errorCount, kind)));

            var isAsInjected = error is null || error.GetBaseException().GetType() == kind().GetType();
            Assert.True(isAsInjected && error is not RowsDamagedException, $"operation {nth}: {error}");
            check(disk);
            hasFailed = files.FailureCount > 0;
        }

        Assert.True(nth > 30, $"only {nth} operations");
    }
}
