namespace TimeMachine.Grains.Lifecycle;

/// <summary>The order of a node's start and stop. <see cref="StepRunner"/> opens these steps from top to bottom, and
/// closes them from bottom to top.</summary>
/// <remarks>See docs/develop/start-and-stop.md.</remarks>
public static class NodeSteps
{
    /// <summary>If the SQL database is unavailable, the process closes back to this step, and repeats it.</summary>
    public const string FirstRepeated = "sql";

    /// <summary>Once this step is closed, the node serves nothing, and only has to leave the cluster.</summary>
    public const string FirstServing = "rest";

    /// <summary>For steps that may wait for the disk, for other nodes or for clients when they close.</summary>
    private static readonly TimeSpan LongClose = TimeSpan.FromSeconds(50);

    public static IReadOnlyList<NodeStep> All { get; } =
    [
        // The HTTP port says what the node waits for.
        NodeStep.OfProcess(
            "port",
            needs: [],
            open: (process, token) => process.OpenPortAsync(token),
            close: (process, _) => process.ClosePortAsync()),

        // Compares the SQL database, or the file of a local node, with the disk. Reads the cluster's secrets.
        NodeStep.OfProcess("sql", needs: ["port"], open: (process, token) => process.ReadPlanAsync(token)),

        // The links and the router close only with the services. Until then, the node forwards or refuses requests.
        NodeStep.OfProcess(
            "services",
            needs: ["port", "sql"],
            open: (process, _) => process.BuildServicesAsync(),
            close: (process, _) => process.DisposeServicesAsync()),

        // A member that was killed would block the join.
        NodeStep.OfProcess("members", needs: ["services"], open: (process, token) => process.CheckMembersAsync(token)),

        // Orleans joins the cluster, and the REST interface takes over the HTTP port.
        NodeStep.OfProcess(
            "silo",
            needs: ["members"],
            open: (process, token) => process.JoinAsync(token),
            close: (process, _) => process.LeaveAsync()) with { CloseMax = LongClose },

        // Writes back what the SQL database loses. It must end before the silo leaves, or it would restore its row.
        NodeStep.OfProcess(
            "repair",
            needs: ["silo"],
            open: (process, _) => process.StartSqlRepairAsync(),
            close: (process, hurry) => process.StopSqlRepairAsync(hurry)),

        // From here on, /readyz and the parent process follow the start through the REST interface.
        NodeStep.OfProcess(
            "rest",
            needs: ["silo"],
            open: (process, _) => process.AnnounceRestAsync(),
            close: (process, hurry) => process.CloseRestAsync(hurry)) with { CloseMax = LongClose },

        // No other process may be active under the node's name.
        NodeStep.OfNode("name", needs: ["silo"], open: (node, token) => node.Opener.WaitForNameAsync(token)),

        NodeStep.OfNode("links", needs: ["name"], open: (node, _) => node.Opener.ListenAsync()),

        // The plan assigns the node's id. The node refuses a plan that is older than its disk, until it is repaired.
        NodeStep.OfNode("plan", needs: ["name", "repair"], open: (node, token) => node.Opener.WaitForPlanAsync(token)),

        // Converts the files of an older release.
        NodeStep.OfNode(
            "format",
            needs: ["plan"],
            open: (node, token) => node.Opener.MigrateAsync(token)) with { CloseMax = LongClose },

        // Locks and reads the directories, and starts the node's thread. A node that is alone sends jobs at once.
        NodeStep.OfNode(
            "disk",
            needs: ["format", "links"],
            open: (node, _) => node.Opener.OpenDiskAsync(),
            close: (node, hurry) => node.CloseDiskAsync(hurry)) with { CloseMax = LongClose },

        // Confirms a new cluster in the plan, and checks that the disk belongs to that plan.
        NodeStep.OfNode("cluster", needs: ["disk"], open: (node, token) => node.Opener.ConfirmClusterAsync(token)),

        // Requests and other nodes reach the replicas. The close leaves the disk complete for the next start.
        NodeStep.OfNode(
            "replicas",
            needs: ["cluster"],
            open: (node, _) => node.Opener.PublishAsync(),
            close: (node, hurry) => node.SettleAsync(hurry)) with { CloseMax = LongClose },

        // Keeps a copy of the plan in the data directory, which it may write only while the directory is locked.
        NodeStep.OfProcess(
            "copy",
            needs: ["replicas"],
            open: (process, _) => process.StartPlanCopyAsync(),
            close: (process, hurry) => process.StopPlanCopyAsync(hurry)),

        // The background loops. One of them makes the node ready.
        NodeStep.OfNode(
            "loops",
            needs: ["replicas", "copy"],
            open: (node, _) => node.StartLoopsAsync(),
            close: (node, _) => node.StopLoopsAsync()),

        // The leaders move while requests are still served. A slow request could otherwise use up the time for that.
        NodeStep.OfProcess(
            "traffic",
            needs: ["rest", "loops"],
            open: (_, _) => Task.CompletedTask,
            close: (process, hurry) => process.EndTrafficAsync(hurry)) with { CloseMax = LongClose },
    ];
}
