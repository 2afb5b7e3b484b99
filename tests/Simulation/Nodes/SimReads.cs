using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The reads of a node's disks. In a cold run, rows and entries leave memory, and reads are slow. Checks the
/// rule <c>blocking-reads</c>: other threads make nearly all reads.</summary>
internal sealed class SimReads(World world, Func<bool> isServing)
{
    private const int JudgedReadsMin = 300;

    /// <summary>Evictions in the simulator are far more frequent than in a real cache.</summary>
    private const int BlockingPercentMax = 30;

    private static readonly Counter Fetched = Counter.Reach("rows fetched");
    private static readonly Counter Blocked = Counter.Reach("rows read on the node's thread");
    private SplitMix64 _draws = new(world.Seed);
    private long _readCount;
    private long _blockingCount;

    /// <summary>It must not change once the node has started.</summary>
    public bool IsCold { get; set; } = world.Seed % 7 >= 4;

    /// <summary>The time that a slow data disk adds to each read, and to each piece of background work.</summary>
    public long AddedUs { get; set; }

    /// <summary>No read that is requested from now on begins before this time.</summary>
    public long StalledUntilUs { get; set; }

    /// <summary>The limit of the log entries in memory.</summary>
    public long EntryBytesMax => IsCold ? 2_048L << (int)(world.Seed % 6) : long.MaxValue;

    /// <summary>Draws the duration of a read.</summary>
    public long NextUs() => Math.Max(0, StalledUntilUs - world.NowUs) + AddedUs
        + (IsCold ? _draws.Between(100, _draws.Chance(1, 50) ? 30_000 : 2_000) : 20);

    /// <summary>The system group keeps its state in memory, and fetches nothing.</summary>
    public IRowStore Cool(GroupId group, IRowStore rows) =>
        IsCold && !group.IsSystem ? new ColdRows(rows, _draws.Next(), OnMiss) : rows;

    private void OnMiss(bool isBlocking)
    {
        if (!isServing())
        {
            return;
        }

        world.Count(isBlocking ? Blocked : Fetched);
        _readCount++;
        _blockingCount += isBlocking ? 1 : 0;
        if (100 * _blockingCount > BlockingPercentMax * Math.Max(_readCount, JudgedReadsMin))
        {
            world.Violate("blocking-reads", $"a node's thread waited for {_blockingCount} of {_readCount} reads");
        }
    }
}
