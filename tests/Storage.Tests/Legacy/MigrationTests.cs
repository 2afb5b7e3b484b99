using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.Legacy;

namespace TimeMachine.Storage.Tests.Legacy;

/// <summary>The first node has checkpoints and later entries, the second only entries, and the third lags.</summary>
public sealed class MigrationTests
{
    [Fact]
    public void Replicas_that_convert_at_different_checkpoints_have_equal_content_at_each_index()
    {
        var nodes = Enumerable.Range(1, 3).Select(static number => new OldNode(number)).ToList();

        nodes.ForEach(static node => node.Start());

        var states = nodes.SelectMany(static node => node.Replay()).GroupBy(static at => (at.Group, at.Index)).ToList();
        Assert.All(states, static state => Assert.Single(state.Distinct()));
        Assert.InRange(states.Count(static state => state.Count() > 1), 20, states.Count);
        Assert.DoesNotContain(nodes[0].Replay(), static at => at.Index == 0);
    }

    [Fact]
    public void A_finished_migration_leaves_no_old_file_and_no_secret_in_plain_text()
    {
        var node = new OldNode(1);
        var progress = new List<MigrationProgress>();
        Assert.Contains(node.Paths(), path => HasSecret(node, path));

        node.Migration.Run(progress.Add);

        Assert.False(node.Migration.IsNeeded);
        Assert.DoesNotContain(node.Paths(), path => HasSecret(node, path));
        Assert.DoesNotContain(node.Paths(), static path =>
            path.Contains("migration", StringComparison.Ordinal) || path.EndsWith("0.json", StringComparison.Ordinal));
        Assert.Equal((5, 5), (progress[^1].ReplicasDone, progress[^1].ReplicaCount));
    }

    /// <summary>The variable MIGRATION_CRASHES=all selects the long form, which leaves out no operation.</summary>
    [Theory, Extended]
    [InlineData(CrashKind.ProcessKill, 3)]
    [InlineData(CrashKind.DropAll, 13)]
    [InlineData(CrashKind.OutOfOrder, 17)]
    public void After_a_crash_at_any_file_operation_the_next_start_finishes_the_migration(CrashKind kind, int step)
    {
        step = Environment.GetEnvironmentVariable("MIGRATION_CRASHES") == "all" ? 1 : step;
        var (whole, untouched) = (new OldNode(1), new OldNode(1).Checksums());
        var first = whole.Files.OperationCount;
        whole.Start();
        var (last, expected, commits) = (whole.Files.OperationCount, whole.Replay(), new HashSet<bool>());

        for (var at = first; at < last; at += step)
        {
            var (node, draw) = (new OldNode(1), new SplitMix64((ulong)at));
            CrashAt(node, at);
            node.Files.Restart(kind, ref draw);
            var isCommitted = node.Files.Content("/data/identity")[4] != 1;
            Assert.True(isCommitted || untouched.SequenceEqual(node.Checksums()), $"Old files changed before {at}.");
            commits.Add(isCommitted);

            node.Start();

            Assert.Equal(expected, node.Replay());
        }

        Assert.Equal(2, commits.Count);
    }

    [Fact]
    public void A_kill_before_the_new_identity_is_durable_and_a_later_power_loss_lose_nothing()
    {
        var (whole, node, draw) = (new OldNode(1), new OldNode(1), new SplitMix64(1));
        whole.Start();
        CrashAfter(node, SimFileOperation.Rename, "/data/identity");
        node.Files.Restart(CrashKind.ProcessKill, ref draw);
        CrashAfter(node, SimFileOperation.SyncDirectory, "/raft");
        node.Files.Restart(CrashKind.DropAll, ref draw);

        node.Start();

        Assert.Equal(whole.Replay(), node.Replay());
    }

    [Theory]
    [InlineData("segment", "is not what was written")]
    [InlineData("file", "is missing")]
    [InlineData("log", "is missing, or belongs to another node")]
    [InlineData("record", "is damaged")]
    public void Damaged_or_incomplete_old_files_are_refused_and_stay_unchanged(string lost, string cause)
    {
        var node = new OldNode(1);
        Break(node, lost);
        var before = node.Checksums();

        var refused = Assert.Throws<InvalidDataException>(node.Start);

        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, node.Checksums());
        Assert.Equal(before.Count, node.Paths().Count);
    }

    [Fact]
    public void A_full_disk_leaves_the_old_files_and_frees_the_room_again()
    {
        var node = new OldNode(1);
        var (before, usedBytes) = (node.Checksums(), node.Files.UsedBytes);
        node.Files.CapacityBytes = usedBytes + 1_500_000;

        Assert.Throws<StorageFullException>(node.Start);

        Assert.Equal(before, node.Checksums());
        Assert.Equal(usedBytes, node.Files.UsedBytes);
    }

    private static bool HasSecret(OldNode node, string path) =>
        node.Files.Content(path).AsSpan().IndexOf("the-secret-of-a-release!"u8) >= 0;

    private static void CrashAt(OldNode node, long at) =>
        CrashIf(node, (operation, _) => operation != SimFileOperation.Read && node.Files.OperationCount == at);

    private static void CrashAfter(OldNode node, SimFileOperation last, string lastPath)
    {
        var previous = default((SimFileOperation, string));
        CrashIf(node, (operation, path) =>
        {
            var isNext = previous == (last, lastPath);
            previous = (operation, path);
            return isNext;
        });
    }

    private static void CrashIf(OldNode node, Func<SimFileOperation, string, bool> isTime)
    {
        node.Files.Before = (operation, path) =>
        {
            if (isTime(operation, path))
            {
                node.Files.Kill();
                throw new IOException("The process is killed.");
            }
        };
        Assert.ThrowsAny<Exception>(node.Start);
        node.Files.Before = null;
    }

    private static void Break(OldNode node, string part)
    {
        var segment = node.Paths().Last(static path => path.EndsWith("data.z", StringComparison.Ordinal));
        switch (part)
        {
            case "segment":
                node.Files.Flip(segment, offset: 9, bit: 1);
                break;
            case "file":
                node.Files.DeleteFile(segment);
                break;
            case "log":
                node.Files.DeleteDirectory("/raft");
                break;
            default:
                var slot = node.Paths().Single(static path => path.EndsWith(".log", StringComparison.Ordinal));
                node.Files.Flip(slot, node.Files.Content(slot).AsSpan().LastIndexOf("expired-2"u8), bit: 1);
                break;
        }
    }
}
