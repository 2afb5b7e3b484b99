using TimeMachine.Core.Catalog;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Timetables;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>The settings of a node's core, fixed at startup. The host validates them.</summary>
public sealed record NodeOptions
{
    /// <summary>The limits and timeouts of replication.</summary>
    public EngineOptions Engine { get; init; } = new();

    /// <summary>The settings of the vnodes' state machines. They must be the same on every node.</summary>
    public JobOptions Jobs { get; init; } = new();

    /// <summary>The settings of the system group's state machine. They must be the same on every node.</summary>
    public SystemOptions System { get; init; } = new();

    /// <summary>The limits of databases whose records do not set them.</summary>
    public DatabaseDefaults Databases { get; init; } = new();

    public TriggerOptions Trigger { get; init; } = new();

    public RouteGateOptions Gate { get; init; } = new();

    public DueClockOptions Clock { get; init; } = new();

    public CheckpointOptions Checkpoints { get; init; } = new();

    public ScrubOptions Scrub { get; init; } = new();

    /// <summary>The time-zone data for the schedules that this node leads. It may differ between nodes.</summary>
    public ITimeZones TimeZones { get; init; } = UtcOnly.Instance;

    /// <summary>The processes of the workers beside a local node; null for any other node.</summary>
    public IWorkerProcesses? WorkerProcesses { get; init; }

    /// <summary>Returns whether schedules must create no jobs for now. A local node holds them while its application
    /// starts, because the new code may have removed some. Null for any other node.</summary>
    public Func<bool>? AreSchedulesHeld { get; init; }

    /// <summary>Whether the monotonic clock skips idle time, as in a test server. A long gap between two turns is then
    /// no stall, and counts against leases.</summary>
    public bool SkipsTime { get; init; }

    /// <summary>The most client calls that may be open on a node; more are refused with Overloaded.</summary>
    public int CallsMax { get; init; } = 65_536;

    /// <summary>The most polls of workers that may wait on a node. A database may have as many as are still free.
    /// More are refused with Overloaded.</summary>
    public int PollsMax { get; init; } = 8_192;

    /// <summary>The memory for the recent changes of jobs, in bytes. At the limit, the oldest are dropped.</summary>
    public long ChangeBytesMax { get; init; } = 64 << 20;

    /// <summary>The memory that databases, routes, keys and lanes share with the indexes of the job stores, in bytes;
    /// see <see cref="TenantMemory"/>.</summary>
    public long TenantAndIndexBytesMax { get; init; } = 1L << 40;

    /// <summary>How many vnodes the cluster has; fixed at its formation, the same on every node.</summary>
    public int VNodeCount { get; init; } = 64;

    /// <summary>How long a call waits for an unknown route before it is refused with Unavailable, in ms. It must be
    /// shorter than the router's timeout.</summary>
    public int RouteWaitMs { get; init; } = 600;

    /// <summary>The most calls that wait for a route; more are refused with Overloaded.</summary>
    public int RouteWaitsMax { get; init; } = 1_024;
}
