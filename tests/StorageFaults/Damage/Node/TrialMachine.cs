using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Hosting;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.Repair;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>Everything that outlives a node's process: its disk, the wall clock, and the plan's record of it.</summary>
/// <param name="disk">The node's directories.</param>
/// <param name="keepsWholeLog">Whether the log is never recycled, and so reaches back to its first entry.</param>
internal sealed class TrialMachine(TrialDisk disk, bool keepsWholeLog)
{
    /// <summary>As many as a local node has.</summary>
    public const int VNodeCount = 8;

    public const long ScrubMs = 10 * TimeSpan.MillisecondsPerMinute;

    private const int SegmentBytes = 128 * 1024;

    /// <summary>The system group and all vnodes.</summary>
    public static IReadOnlyList<GroupId> Groups { get; } =
        [.. Enumerable.Range(0, VNodeCount + 1).Select(static number => new GroupId(number))];

    public TrialDisk Disk => disk;

    public bool KeepsWholeLog => keepsWholeLog;

    public UnixMs Now { get; set; } = new(1_800_000_000_000);

    /// <summary>How far the log was written when the node last told the plan.</summary>
    public DiskMark Known { get; set; }

    /// <summary>The number of starts so far.</summary>
    public int Life { get; set; }

    /// <summary>Small files and segments give a few thousand jobs the layout of a large store.</summary>
    public NodeMachineOptions Options
    {
        get
        {
            var log = new LogOptions
            {
                SegmentBytes = SegmentBytes,
                SlotsMax = 256,
                ReserveBytes = 2 * SegmentBytes,
                RetainBytes = (keepsWholeLog ? 256 : 3) * SegmentBytes,
                RetainMs = TimeSpan.MillisecondsPerDay * 365,
            };
            return new NodeMachineOptions
            {
                Self = new NodeId(1),
                DataDirectory = disk.DataDirectory,
                LogDirectory = disk.LogDirectory,
                Log = log,
                Node = new NodeOptions
                {
                    VNodeCount = VNodeCount,
                    SkipsTime = true,
                    Engine = new EngineOptions { PayloadBytesMax = log.PayloadBytesMax },
                    System = new SystemOptions { IsAlone = true },
                    Scrub = new ScrubOptions { PeriodMs = ScrubMs },
                },
                JobStore = new JobStoreOptions { SegmentKibMin = 8 },
                Forms = true,
                Known = Known,
                Seed = (ulong)Life,
            };
        }
    }

    /// <summary>Runs the product's offline repair. The node must be stopped.</summary>
    public RepairReport Repair()
    {
        var options = new RepairOptions
        {
            DataDirectory = disk.DataDirectory,
            LogDirectory = disk.LogDirectory,
            Log = Options.Log,
            JobStore = Options.JobStore,
            Now = Now,
            Known = Known,
        };
        return new NodeRepair(disk, options).Run();
    }

    public TrialMachine Clone() => new(disk.Clone(), keepsWholeLog) { Now = Now, Known = Known, Life = Life };
}
