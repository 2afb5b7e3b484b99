using TimeMachine.Grains.Memory;

namespace TimeMachine.Grains.Tests.Memory;

public sealed class MemoryBudgetTests
{
    private const long Mib = 1 << 20;

    [Theory]
    [InlineData(0, 384, 512, 512, true)]
    [InlineData(0, 1_536, 64_000, 2_048, true)]
    [InlineData(700, 1_536, 2_048, 700, true)]
    [InlineData(4_096, 1_536, 2_048, 2_048, true)]
    [InlineData(0, 0, 1_000, 1_000, true)]
    [InlineData(0, 0, 4_000, 2_048, false)]
    [InlineData(0, 0, 64_000, 16_000, false)]
    public void The_lowest_limit_counts(int settingMib, int heapMib, int machineMib, long expectedMib, bool isBinding)
    {
        var limit = MemoryLimit.Of(settingMib, heapMib * Mib, machineMib * Mib);

        Assert.Equal((expectedMib, isBinding), (limit.Mib, limit.IsBinding));
    }

    [Theory]
    [InlineData(512)]
    [InlineData(777)]
    [InlineData(2_048)]
    [InlineData(16_777_216)]
    public void The_parts_leave_room_for_garbage_and_the_runtime(int limitMib)
    {
        var budget = Divide(limitMib);

        var onHeap = Enum.GetValues<MemoryPart>().Where(part => part != MemoryPart.Cache).Sum(budget.BytesOf);
        Assert.InRange(onHeap, 1, budget.HeapBytes / 10 * 9);
        Assert.InRange(budget.HeapBytes + budget.BytesOf(MemoryPart.Cache), 1, (limitMib - 180) * Mib);
        Assert.Null(budget.Refuse(hasData: false));
    }

    [Theory]
    [InlineData(2_048, 0)]
    [InlineData(512, 464)]
    public void A_setting_keeps_its_meaning(int limitMib, int excessMib)
    {
        var budget = Divide(limitMib, memtablesMib: 512);

        Assert.Equal(512 * Mib, budget.BytesOf(MemoryPart.Memtables));
        Assert.Equal(excessMib, budget.ExcessMib);
    }

    [Fact]
    public void Many_replicas_need_more_but_never_keep_a_node_from_starting_again()
    {
        var budget = Divide(512, replicaCount: 1_025);

        Assert.Contains("at least 736 MiB", budget.Refuse(hasData: false), StringComparison.Ordinal);
        Assert.Null(budget.Refuse(hasData: true));
        Assert.Equal(736 - 512, budget.ExcessMib);
    }

    private static MemoryBudget Divide(int limitMib, int replicaCount = 65, int? memtablesMib = null) => new(
        new MemoryLimit(limitMib, "a test", IsBinding: true),
        replicaCount,
        new Dictionary<MemoryPart, int?> { [MemoryPart.Memtables] = memtablesMib });
}
