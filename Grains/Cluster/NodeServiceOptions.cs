using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Links;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.TimeZones;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Grains.Cluster;

/// <summary>The validated settings of a node.</summary>
public sealed record NodeServiceOptions
{
    public required NodeSettings Node { get; init; }

    public WebhookOptions Webhooks { get; init; } = new();

    /// <summary>The limits of databases whose records do not set them.</summary>
    public DatabaseSettings DatabaseDefaults { get; init; } = new();

    /// <summary>The upper bounds for the limits in a database's record.</summary>
    public DatabaseSettings DatabaseMaxima { get; init; } = DatabaseSettings.Highest();

    /// <summary>The settings of the peer links; null to send all messages through grains.</summary>
    public PeerLinkOptions? Links { get; init; }

    public NodeLogSettings Log { get; init; } = new();

    public CheckpointSettings Checkpoints { get; init; } = new();

    public JobStoreOptions JobStore { get; init; } = new();

    public BackupSettings Backup { get; init; } = new();

    /// <summary>Distinguishes the cluster from others of the same name. It is not secret.</summary>
    public string ClusterIdentity { get; init; } = "";

    /// <summary>The full path of the settings file, for the commands that messages suggest. It is empty unless that
    /// file alone determines the node's name and directories.</summary>
    public string SettingsFile { get; init; } = "";

    /// <summary>The purpose for which the node was started.</summary>
    public NodeUse Use { get; init; }

    /// <summary>Returns whether the application that has started the node holds its schedules; null for never.
    /// </summary>
    public Func<bool>? AreSchedulesHeld { get; init; }

    /// <summary>The address of the node's REST interface, shown in the cluster view; empty if it has none.</summary>
    public string RestAddress { get; init; } = "";

    /// <summary>The name of an interface outside the contract that Orleans clients may call; empty for none.</summary>
    public string ClientInterface { get; init; } = "";

    /// <summary>A secret that calls between nodes carry, so that a client cannot pose as a node.</summary>
    public string CallToken { get; init; } = "";

    /// <summary>The log category of audit lines.</summary>
    public string AuditCategory { get; init; } = "TimeMachine.Audit";

    /// <summary>The keys for the credentials of routes, 32 bytes each. The first one encrypts; each can decrypt.
    /// </summary>
    public IReadOnlyList<byte[]> RouteKeys { get; init; } = [];

    /// <summary>Called once, on any thread, if the node cannot start. It receives the message for the operator, and
    /// must end the process. If null, the process ends at once.</summary>
    public Action<NodeStartProblem, string>? CannotStart { get; init; }

    /// <summary>Called once, on any thread, when the node has become ready for the first time.</summary>
    public Action? OnReady { get; init; }

    /// <summary>The copy of the plan on the node's disk, if it has one. The node refuses an older plan.</summary>
    public ClusterPlan? PlanOnDisk { get; init; }

    /// <summary>Whether the host opens and closes the node's steps. Otherwise they follow the silo's lifecycle.
    /// </summary>
    public bool HostRunsSteps { get; init; }

    /// <summary>Returns whether a job store may take another file descriptor. Thread-safe.</summary>
    public Func<bool> HasDescriptorForFile { get; init; } = static () => true;

    /// <summary>Returns whether a webhook may take another file descriptor. Thread-safe.</summary>
    public Func<bool> HasDescriptorForWebhook { get; init; } = static () => true;

    /// <summary>The node's memory; null for the result of <see cref="DivideMemory"/> with all vnodes.</summary>
    public MemoryBudget? Memory { get; init; }

    /// <summary>Divides the memory of this process. <paramref name="bodiesMib"/> is the setting of the REST interface,
    /// if there is one.</summary>
    public MemoryBudget DivideMemory(int replicaCount, int? bodiesMib) => new(
        MemoryLimit.OfProcess(Node.MemoryLimitMib),
        replicaCount,
        new Dictionary<MemoryPart, int?>
        {
            [MemoryPart.Memtables] = Checkpoints.MemoryMibIfSet(),
            [MemoryPart.Events] = Node.EventMemoryMibIfSet,
            [MemoryPart.Bodies] = bodiesMib,
        });

    /// <summary>Returns the number of segment files that the log allocates ahead.</summary>
    public int CountReservedSegments() => Log.ReserveMib / Log.SegmentMib;

    /// <summary>It is read once, so that the grains and the node's thread use the same data.</summary>
    internal TimeZoneData TimeZones => field ??= TimeZoneData.Load(Node.TimeZoneFile);
}
