using System.Diagnostics;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Benchmarks.Storage;

/// <summary>
/// Measures what a node spends on finished jobs at 1,000 jobs a second. One of its 64 vnodes runs in virtual time:
/// first for one retention period, which fills it, then for half a period, which is measured.
/// </summary>
internal sealed class UpkeepBenchmark
{
    private const int VNodeCount = 64;
    private const int JobsPerSecond = 1_000;
    private const long JobsPerDay = 86_400L * JobsPerSecond;

    /// <summary>A job is due within this time after its create.</summary>
    private const long WaitMsMax = 600_000;

    /// <summary>The time between two checkpoints of a vnode at this load.</summary>
    private static readonly long CheckpointEveryMs = new CheckpointOptions().AgeMsMax * 3 / 4;
    private static readonly int JobsPerCheckpoint = (int)(CheckpointEveryMs * JobsPerSecond / 1_000 / VNodeCount);
    private static readonly UnixMs Start = new(1_800_000_000_000);

    private readonly JobTree _tree;
    private readonly QueueLoad _load;
    private readonly long _retentionMs;

    private UpkeepBenchmark(JobTree tree, long retentionMs)
    {
        var source = new JobSource(1);
        (_tree, _retentionMs) = (tree, retentionMs);
        _load = new QueueLoad(tree, source, Start, WaitMsMax, JobsPerCheckpoint);
        while (tree.Machine.LiveCount < JobsPerCheckpoint * (WaitMsMax + CheckpointEveryMs) / 2 / CheckpointEveryMs)
        {
            tree.Apply(source.Creates(10, Start, Start, WaitMsMax, out _));
        }
    }

    /// <summary>Prints the table.</summary>
    /// <returns>Whether the figures are within their limits.</returns>
    public static bool Run(BenchmarkOptions options)
    {
        var retentionMs = (options.Jobs ?? JobsPerDay) * 1_000 / JobsPerSecond;
        Report.Title($"upkeep: 1,000 jobs/s, kept for {retentionMs / 3.6e6:N1} h; one vnode, multiplied by 64");
        using var directory = new ScratchDirectory(options, "upkeep");
        using var tree = new JobTree(Path.Combine(directory.Path, "0"), new JobStoreOptions());
        var run = new UpkeepBenchmark(tree, retentionMs);
        var rounds = Math.Max(1, retentionMs / 2 / CheckpointEveryMs);
        run.RunRounds(2 * rounds);

        var before = ProcessFigures.WrittenBytes();
        var (applies, merges, longest) = run.RunRounds(rounds);
        var seconds = rounds * CheckpointEveryMs / 1e3;
        var percent = 100 * VNodeCount * merges.TotalSeconds / seconds;
        var megabytes = VNodeCount * (ProcessFigures.WrittenBytes() - before) / 1e6 / seconds;
        Report.Cells(
            ("finished jobs", 14), ("merges, % of a core", 21), ("MB/s", 8), ("longest merge ms", 18),
            ("applies, % of a core", 22), ("disk MB", 9));
        Report.Cells(
            (VNodeCount * tree.Machine.FinishedCount, 14), (percent, 21), (megabytes, 8),
            (longest.TotalMilliseconds, 18), (100 * VNodeCount * applies.TotalSeconds / seconds, 22),
            (VNodeCount * directory.Bytes / 1e6, 9));
        var isGood = percent <= 10 && megabytes <= 20;
        Report.Verdict(isGood, $"merges take at most 10 % of a core and 20 MB/s");
        return isGood;
    }

    /// <returns>The CPU time of applies and of merges, and the duration of the longest checkpoint.</returns>
    private (TimeSpan Applies, TimeSpan Merges, TimeSpan Longest) RunRounds(long count)
    {
        var (applies, merges, longest) = (TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero);
        for (; count > 0; count--)
        {
            var begun = Environment.CpuUsage.TotalTime;
            _load.Turn([]);
            MoveFloors();
            var applied = Environment.CpuUsage.TotalTime;
            var watch = Stopwatch.StartNew();
            _tree.BeginMerge();
            _tree.RunMerge();
            _tree.EndMerge();
            longest = watch.Elapsed > longest ? watch.Elapsed : longest;
            applies += applied - begun;
            merges += Environment.CpuUsage.TotalTime - applied;
        }

        return (applies, merges, longest);
    }

    private void MoveFloors()
    {
        var batch = new CommandBatch();
        batch.TryAdd(new AdvanceFinishedFloor
        {
            Time = _load.Now,
            Floor = _load.Now - _retentionMs,
            DeadFloor = _load.Now - _retentionMs,
        });
        _tree.Apply(batch.Payload.ToArray());
    }
}
