using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Tests.Node;
using TimeMachine.Core.Tests.Recovery;

namespace TimeMachine.Core.Tests.Loop;

/// <summary>A node starts with jobs that have no index, and with many steps of its build in the log.</summary>
public sealed class IndexBuildTests
{
    private const int StepCount = 16;
    private const int TurnJobsMax = 256;
    private readonly List<BreakableRows> _rows = [];

    private int ScannedCount => _rows.Sum(static rows => rows.ScannedCount);

    [Theory]
    [InlineData(1)]
    [InlineData(StepCount)]
    public void A_turn_indexes_a_limited_number_of_jobs(int vnodeCount)
    {
        var counts = CountScansByTurn(vnodeCount, static rows => rows);

        Assert.InRange(counts.Max(), BuildIndex.RowsMax, TurnJobsMax);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(StepCount)]
    public void A_turn_probes_a_limited_number_of_jobs(int vnodeCount)
    {
        var counts = CountScansByTurn(
            vnodeCount, static rows => new UncachedRows(rows) { IsWarm = static key => !key.EndsWith("00"u8) });

        // The probe lists each job, and the step lists it again.
        Assert.InRange(counts.Max(), BuildIndex.RowsMax, 2 * TurnJobsMax);
    }

    private static void CreateJobs(LoopCluster cluster, GroupId group, int count)
    {
        for (var job = 0; job < count; job++)
        {
            cluster.BeginCreate(node: 1, group, $"{job:D4}");
        }
    }

    private static void ProposeSteps(LoopCluster cluster, GroupId group, int count)
    {
        var batch = new CommandBatch();
        Assert.True(batch.TryAdd(new BuildIndex { Time = cluster.Wall }));
        for (var step = 0; step < count; step++)
        {
            Assert.Equal(ProposeStatus.Accepted, cluster[1].Core.Engine.Propose(group, batch.Payload.ToArray(), out _));
        }
    }

    private List<int> CountScansByTurn(int vnodeCount, Func<IRowStore, IRowStore> addCache)
    {
        var cluster = new LoopCluster(nodeCount: 1, vnodeCount: vnodeCount);
        var groups = Enumerable.Range(0, vnodeCount).Select(NodeWorld.VNode).ToList();
        groups.ForEach(group => CreateJobs(cluster, group, StepCount / vnodeCount * BuildIndex.RowsMax));
        cluster.Run(3_000);
        groups.ForEach(group => ProposeSteps(cluster, group, StepCount / vnodeCount));
        cluster.Run(50);

        var disk = cluster.Kill(1);
        disk.Rows.Wrap = rows => addCache(DropIndex(rows));
        cluster.Start(1, disk);
        groups.ForEach(group => cluster[1].Core.Engine.Campaign(group, cluster.Now));
        var counts = new List<int> { ScannedCount };
        for (var turn = 0; turn < 100; turn++)
        {
            var before = ScannedCount;
            cluster.Step();
            counts.Add(ScannedCount - before);
        }

        Assert.True(ScannedCount >= StepCount * BuildIndex.RowsMax);
        return counts;
    }

    private BreakableRows DropIndex(IRowStore rows)
    {
        rows.Delete(JobIndex.StateKey);
        _rows.Add(new BreakableRows(rows));
        return _rows[^1];
    }
}
