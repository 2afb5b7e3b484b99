using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.RaftLog;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Nodes;

/// <content>The settings of the node.</content>
public sealed partial class SimNode
{
    /// <summary>One run in this many has little memory for fresh rows, so its nodes delay applies.</summary>
    private const int SmallMemoryEvery = 4;

    private const int SmallMemoryBytes = 64 * 1024;
    private const int LargeMemoryBytes = 512 * 1024 * 1024;

    /// <summary>In one run of this many, routes have so little memory that ordinary jobs overflow.</summary>
    private const int SmallShareEvery = 5;
    private const int SmallShare = 4;
    private const int LargeShare = 3_072;

    /// <summary>In one run of this many, the retention of finished jobs ends during the run.</summary>
    private const int ShortRetentionEvery = 3;

    /// <summary>Half of the runs with a short retention give one to dead jobs too.</summary>
    public static bool KeepsDead(ulong seed) => seed % (2 * ShortRetentionEvery) != 0;

    private NodeLoopOptions LoopOptionsOf()
    {
        var log = new LogOptions
        {
            SegmentBytes = Host.LogDisk.SegmentBytes,
            SlotsMax = _run.Swarm.LogDisk.SlotsMax,
            RetainBytes = 2L * Host.LogDisk.SegmentBytes,
            RetainMs = 60_000,
            ReserveBytes = 2L * Host.LogDisk.SegmentBytes,
            BatchBytesMax = Host.LogDisk.SegmentBytes,
        };
        var trigger = TriggerOptionsOf();
        var options = new NodeLoopOptions
        {
            Self = Id,
            DataDirectory = $"data of {Id}",
            LogDirectory = $"log of {Id}",
            Log = log,
            Node = new NodeOptions
            {
                Engine = EngineOptionsOf(log),
                VNodeCount = _run.Swarm.VNodeCount,
                System = new() { ExpectedNodes = _run.Swarm.ExpectedNodes, IsAlone = _run.Swarm.NodeCount == 1 },
                TimeZones = SimZones.AreMixed(_run.World.Seed) && _run.World.Draws.Schedules.Chance(1, 2)
                    ? SimZones.New
                    : SimZones.Old,
                Checkpoints = new CheckpointOptions
                {
                    EntriesMax = 200,
                    AgeMsMax = 80_000,
                    FreshBytesMax = _run.World.Seed % SmallMemoryEvery == 0 ? SmallMemoryBytes : LargeMemoryBytes,
                },
                Trigger = trigger,
                Databases = new() { DeadRetentionMs = KeepsDead(_run.World.Seed) ? null : trigger.DeadFloorLagMs },
                Jobs = new JobOptions
                {
                    DrawnAgeMs = JobCheckOptions.DrawnAgeMs,
                    ClaimsMax = _run.Swarm.VNodeClaimsMax,
                    SearchRowsMax = SearchRowsMaxOf(),
                    RecentMinutesMax = Id.Value % 3,
                },
            },
            Formation = _incarnation == 1 && !_disk!.Identity.IsFormed ? Formation : null,
            NewTag = _plan.TagOf(Host.Address, _disk!.Identity.Tag == 0 ? 1 : Host.Life + 1),
            Generations = _plan.Generations,
            Seed = _run.World.Draws.Nodes.Next(),
        };
        return _run.Swarm.HasProductSettings ? WithProductSettings(options) : options;
    }

    private static NodeLoopOptions WithProductSettings(NodeLoopOptions options) => options with
    {
        Log = options.Log with { RetainBytes = new LogOptions().RetainBytes, RetainMs = new LogOptions().RetainMs },
        Node = new NodeOptions
        {
            VNodeCount = options.Node.VNodeCount,
            Engine = new EngineOptions
            {
                BatchBytesMax = PeerLinks.BatchBytesMax,
                PayloadBytesMax = options.Log.PayloadBytesMax,
            },
        },
    };

    /// <summary>Small pages give an operation many steps. With a large herd, those would outlast the run.</summary>
    private int SearchRowsMaxOf()
    {
        var rows = _run.Swarm.HasLargeHerd ? 64 : 16;
        return Id.Value % 2 == 0 ? 2 * rows : rows;
    }

    private TriggerOptions TriggerOptionsOf()
    {
        var hasSmallShare = _run.World.Seed % SmallShareEvery == 2 && !_run.Swarm.HasUsualRouteShare;
        var options = new TriggerOptions
        {
            TurnJobsMax = TurnMeter.JobsMax / 4,
            TurnRowsMax = TurnMeter.RowsMax / 6,
            ScanRowsMax = TurnMeter.RowsMax / 6,
            LeasesPerVNodeMax = _run.Swarm.VNodeClaimsMax / 2,
            RouteArmedMax = hasSmallShare ? SmallShare : LargeShare,
        };
        if (_run.Swarm.SpansMonths)
        {
            return options with { FinishedRetentionMs = 365 * TimeSpan.MillisecondsPerDay };
        }

        return _run.World.Seed % ShortRetentionEvery == 0 && !_run.Swarm.KeepsFinishedJobs
            ? options with { FinishedRetentionMs = 90_000, DeadFloorLagMs = 180_000, FinishedFloorEveryMs = 60_000 }
            : options;
    }

    private EngineOptions EngineOptionsOf(LogOptions log) => new()
    {
        LevelMax = LevelMax,
        Raft = new RaftOptions
        {
            HeartbeatMs = _run.Swarm.HeartbeatMs,
            ElectionMinMs = _run.Swarm.ElectionMinMs,
            ElectionMaxMs = _run.Swarm.ElectionMaxMs,
            AppendBytesMax = _run.Swarm.AppendBytesMax,
            WindowBytesMax = 32 * 1024,
        },
        BatchBytesMax = 16 * 1024,
        PeerUnseenBytesMax = 64 * 1024,
        PayloadBytesMax = log.PayloadBytesMax,
        CacheEntries = 16,
        EntryBytesMax = Reads.EntryBytesMax,
        CacheBytes = 4 * 1024,
        ChunkBytes = _run.Swarm.CheckpointDisk.IsSlow || _run.Swarm.HasLargeHerd ? 32 * 1024 : 4 * 1024,
        ChunkRetryMs = 500,
        ChunkTriesMax = 3,
    };
}
