using TimeMachine.Core.Cluster;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.SlowDisks;

namespace TimeMachine.Simulation.Tests.Runner;

/// <summary>Each run stalls all disks, slows all of them down, and then only one.</summary>
public sealed class SlowDiskTests
{
    [Theory]
    [InlineData(DiskKinds.Log, true, 3)]
    [InlineData(DiskKinds.Log, false, 3)]
    [InlineData(DiskKinds.Data, true, 3)]
    [InlineData(DiskKinds.Data, false, 3)]
    [InlineData(DiskKinds.Log, true, 1)]
    [InlineData(DiskKinds.Data, true, 1)]
    public void The_health_names_a_slow_disk_and_leaders_leave_it_only_for_a_quicker_one(
        DiskKinds disk, bool isQuiet, int nodeCount)
    {
        var result = SeedRunner.RunOne(2, new SlowDiskSetup { Disk = disk, IsQuiet = isQuiet, NodeCount = nodeCount });

        Assert.Empty(result.Violations);
    }
}
