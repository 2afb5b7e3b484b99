using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The background threads of a simulated node. Work takes effect when its time is over; a crash before that
/// may leave it done, half done or not begun.</summary>
internal sealed class SimBackground(SimRun run, SimNode node) : IBackground
{
    /// <summary>In one seed of so many, checkpoints are slow, as those of large stores are. In another, snapshots are
    /// slow. Otherwise the two would almost never overlap.</summary>
    private const ulong SlowLaneEvery = 16;

    private const ulong SlowCheckpointsAt = 13;
    private const ulong SlowSnapshotsAt = 11;
    private const int SlowWorkUs = 500_000;

    /// <summary>Longer than a changed replica waits for its early checkpoint.</summary>
    private const long SlowInstallUs = 30_000_000;

    /// <summary>A group may wait for one part, and for the deletion of earlier snapshots and replicas.</summary>
    private const int SnapshotStepsMax = 8;

    private readonly Lane _snapshots = new();
    private readonly Lane _checkpoints = new();
    private readonly Lane _notes = new();
    private readonly List<Action> _posted = [];
    private bool _hasSlowedInstall;

    /// <summary>Whether background work is running.</summary>
    public bool IsWorking { get; private set; }

    /// <summary>Whether a checkpoint or a merge is running or queued.</summary>
    public bool WritesStores => _checkpoints.Work.Count > 0;

    /// <summary>Whether a slow disk is writing a part of a snapshot.</summary>
    public bool WritesSnapshotSlowly => _snapshots.Work.Count > 0
        && (run.Swarm.CheckpointDisk.IsSlow || IsSlow(BackgroundKind.Snapshots, run.World));

    /// <inheritdoc/>
    public void Run(BackgroundKind lane, Action work)
    {
        var (world, options) = (run.World, run.Swarm.CheckpointDisk);
        var queue = Of(lane);
        var beginUs = Math.Max(Math.Max(queue.EndUs, node.Host.CheckpointDisk.StalledUntilUs), world.NowUs);
        queue.EndUs = beginUs + options.WriteUs + world.Draws.Disk.LongTail(options.WriteJitterUs);
        queue.EndUs += node.Reads.AddedUs;
        if (IsSlow(lane, world))
        {
            queue.EndUs += world.Draws.Disk.LongTail(SlowWorkUs);
        }

        queue.Work.Enqueue(work);
        if (_snapshots.Work.Count > SnapshotStepsMax * (run.Swarm.VNodeCount + 1))
        {
            world.Violate("snapshot-backlog", $"node {node.Host.Address} has queued {_snapshots.Work.Count} steps");
        }

        node.Host.Work(queue.EndUs - world.NowUs, SimNode.BackgroundWork, (long)lane);
    }

    /// <inheritdoc/>
    public void Fetch(FetchPriority priority, Action read) =>
        node.Host.Work(node.Reads.NextUs(), SimNode.FetchWork, 0, read);

    public void EndFetch(Action read) => node.TryRun(() =>
    {
        Do(read);
        RunPosted();
    });

    /// <inheritdoc/>
    public void Post(Action input) => _posted.Add(input);

    /// <summary>Delays the node's first installation over rows that need a checkpoint. Only runs with a disaster do
    /// this, because the others limit the time in which a healthy group must respond.</summary>
    public void OnSnapshotArrived(GroupId group)
    {
        if (run.Swarm.HasDisaster && !_hasSlowedInstall
            && node.Core?.Find(group)?.Point.Index > node.Loop?.CheckpointOf(group))
        {
            run.World.Trace($"node {node.Host.Address} installs a snapshot of group {group} slowly");
            (_hasSlowedInstall, _snapshots.EndUs) = (true, _snapshots.EndUs + SlowInstallUs);
        }
    }

    /// <summary>Delays the checkpoints that begin from now on, as a long merge does.</summary>
    public void HoldCheckpoints(long forUs) =>
        _checkpoints.EndUs = Math.Max(_checkpoints.EndUs, run.World.NowUs + forUs);

    /// <summary>Completes the oldest work of a lane.</summary>
    public void End(BackgroundKind lane) => node.TryRun(() => Complete(lane));

    private void Complete(BackgroundKind lane)
    {
        Do(Of(lane).Work.Dequeue());
        if (lane == BackgroundKind.Snapshots)
        {
            node.CrashIf(CrashPoint.WithinSnapshotInstall);
        }
        else if (lane == BackgroundKind.Checkpoints)
        {
            node.CrashIf(CrashPoint.WithinCheckpoint);
            run.World.Count(NodeCounters.Checkpoints);
        }

        RunPosted();
    }

    private void RunPosted()
    {
        for (var i = 0; i < _posted.Count; i++)
        {
            _posted[i]();
        }

        _posted.Clear();
    }

    /// <summary>Drops all open work, because a fatal error ends the process at once.</summary>
    public void Abandon()
    {
        _snapshots.Work.Clear();
        _checkpoints.Work.Clear();
        _notes.Work.Clear();
    }

    /// <summary>Simulates a crash: some of the open work is done, but its results are lost.</summary>
    public void Crash(ISimRowDisk rows)
    {
        Lane[] lanes = [_snapshots, _checkpoints, _notes];
        foreach (var lane in lanes)
        {
            var done = lane.Work.Count == 0 ? 0 : run.World.Draws.Disk.Index(lane.Work.Count + 1);
            for (; done > 0; done--)
            {
                Do(lane.Work.Dequeue());
            }
        }

        if (_checkpoints.Work.Count > 0)
        {
            run.World.Count(DiskCounters.CheckpointLost);
        }

        // The process is gone as soon as work is cut short, so the work that was done comes first.
        foreach (var lane in lanes)
        {
            if (lane.Work.TryDequeue(out var work))
            {
                rows.CutShort(work);
            }

            lane.Work.Clear();
            lane.EndUs = 0;
        }

        _posted.Clear();
    }

    private void Do(Action work)
    {
        IsWorking = true;
        try
        {
            work();
        }
        finally
        {
            IsWorking = false;
        }
    }

    /// <summary>Snapshots are slow only until the faults end, because one may have hundreds of parts.</summary>
    private bool IsSlow(BackgroundKind lane, World world) => (lane, world.Seed % SlowLaneEvery) switch
    {
        (BackgroundKind.Checkpoints, SlowCheckpointsAt) => true,
        (BackgroundKind.Snapshots, SlowSnapshotsAt) => world.NowUs < run.Swarm.FaultsEndUs,
        _ => false,
    };

    private Lane Of(BackgroundKind lane) => lane switch
    {
        BackgroundKind.Snapshots => _snapshots,
        BackgroundKind.Notes => _notes,
        _ => _checkpoints,
    };

    private sealed class Lane
    {
        public Queue<Action> Work { get; } = new();

        public long EndUs { get; set; }
    }
}
