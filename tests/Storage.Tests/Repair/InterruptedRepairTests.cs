using TimeMachine.Simulation.Files;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.Repair;

namespace TimeMachine.Storage.Tests.Repair;

public sealed class InterruptedRepairTests
{
    [Theory, Extended]
    [InlineData(CrashKind.ProcessKill)]
    [InlineData(CrashKind.DropAll)]
    [InlineData(CrashKind.OutOfOrder)]
    public void After_a_crash_at_any_file_operation_the_next_repair_has_the_same_result(CrashKind kind)
    {
        using var whole = ADamagedNode(out var rows);
        var damaged = whole.Files.Content(rows);
        var changeCount = 0;
        whole.Files.Before = (operation, _) => changeCount += operation == SimFileOperation.Read ? 0 : 1;
        whole.Repair();
        whole.Files.Before = null;
        var expected = whole.OpenJobs().ContentHash;
        var refusalCount = 0;

        for (var at = 0; at < changeCount; at++)
        {
            using var node = ADamagedNode(out _);
            var draw = new SplitMix64((ulong)at);
            CrashAt(node, at);
            node.Files.Restart(kind, ref draw);
            var isInterrupted = new NodeRepair(node.Files, LoneNode.Options).IsInterrupted;
            Assert.True(isInterrupted || node.CanStart());
            refusalCount += isInterrupted ? 1 : 0;

            node.Repair();

            Assert.Equal(expected, node.OpenJobs().ContentHash);
            Assert.Equal(damaged, node.Files.Content(rows.Replace("/store/", "/repair-1/", StringComparison.Ordinal)));
        }

        Assert.InRange(refusalCount, 1, changeCount - 1);
    }

    [Fact]
    public void A_full_disk_leaves_the_old_files_and_frees_the_room_again()
    {
        using var node = ADamagedNode(out var rows);
        var damaged = node.Files.Content(rows);
        var usedBytes = node.Files.UsedBytes;
        node.Files.CapacityBytes = usedBytes + 100_000;

        Assert.Throws<StorageFullException>(node.Repair);

        Assert.Equal(usedBytes, node.Files.UsedBytes);
        Assert.Equal(damaged, node.Files.Content(rows));
    }

    private static LoneNode ADamagedNode(out string rows)
    {
        var node = new LoneNode();
        node.Create("kept");
        node.Create("cancelled");
        node.Checkpoint(LoneNode.VNode);
        node.Create("lost");
        node.Checkpoint(LoneNode.VNode);
        node.Cancel("cancelled");
        node.Stop();
        rows = node.SegmentFile(LoneNode.VNode);
        node.Overwrite(rows, offset: 20);
        return node;
    }

    private static void CrashAt(LoneNode node, int changeCount)
    {
        node.Files.Before = (operation, _) =>
        {
            if (operation != SimFileOperation.Read && changeCount-- <= 0)
            {
                throw new OperationCanceledException("The process is killed.");
            }
        };
        Assert.ThrowsAny<Exception>(node.Repair);
        node.Files.Before = null;
    }
}
