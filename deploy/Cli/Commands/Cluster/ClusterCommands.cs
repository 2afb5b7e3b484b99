using System.Text.RegularExpressions;

namespace TimeMachine.Cli.Commands;

internal sealed partial class ClusterCommands(Session session)
{
    private static readonly string[] NodeColumns =
        ["node_id", "rest_address", "alive", "planned", "ready", "leaders", "replicas"];

    private readonly Argument<string> _node = new("node") { Description = "The node's name, such as node4" };
    private readonly Option<TimeSpan> _timeout = new("--timeout")
    {
        Description = "How long to wait. Default: 3m",
        HelpName = "duration",
        CustomParser = Values.Parser(Values.DurationOf),
    };

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number { get; }

    private ClusterWait Waiting => new(
        session,
        session.Connect(session.Target.Urls, TimeSpan.Zero),
        session.Get(_timeout) is { Ticks: > 0 } timeout ? timeout : ClusterWait.DefaultTimeout);

    public static Command Create(Session session)
    {
        var cluster = new ClusterCommands(session);
        return Symbols.Group(
            "cluster",
            "Check the nodes, add and remove them",
            session.Command(
                "status",
                "Show the nodes. The exit status is 0 only if all are ready and each vnode has its replicas",
                [],
                cluster.ShowStatusAsync),
            session.ListCommand("nodes", "List the nodes", [], cluster.ListNodesAsync, idField: "node_id"),
            HealthCommand.Create(session),
            cluster.Wait(),
            cluster.Join(),
            cluster.Remove(),
            cluster.Forget(),
            ScaleCommand.Create(session),
            RecoverCommand.Create(session),
            cluster.Configure());
    }

    private async Task<int> ListNodesAsync()
    {
        await WriteNodesAsync(await session.SendAsync(new(HttpMethod.Get, "/cluster/nodes")));
        return ExitStatus.Done;
    }

    /// <summary>A table has node2 before node10. The formats for programs keep the order of the response.</summary>
    private Task<int> WriteNodesAsync(JsonElement response)
    {
        var nodes = response.GetProperty("nodes").EnumerateArray().ToAsyncEnumerable();
        return session.Output.WriteListAsync(
            session.Output.IsTable ? nodes.OrderBy(PaddedName, StringComparer.Ordinal) : nodes, NodeColumns);

        static string PaddedName(JsonElement node) =>
            Number.Replace($"{node.GetProperty("node_id")}", static digits => digits.Value.PadLeft(20, '0'));
    }

    private async Task<int> ShowStatusAsync()
    {
        var whole = await session.SendAsync(new(HttpMethod.Get, "/cluster"));
        var cluster = await session.GetClusterAsync();
        if (session.Output.IsTable)
        {
            await WriteNodesAsync(whole);
        }

        session.Output.WriteResult(ClusterWait.SummaryOf(cluster), whole);
        if (session.Output.IsTable)
        {
            await NoteUndecidedJobsAsync();
        }

        var isGood = cluster.IsComplete && cluster.Nodes.All(static node => node.IsReady || !node.IsPlanned);
        return isGood ? ExitStatus.Done : ExitStatus.Refused;
    }

    /// <summary>The table of nodes does not show the jobs that wait for a person.</summary>
    private async Task NoteUndecidedJobsAsync()
    {
        var health = await session.SendAsync(new(HttpMethod.Get, "/cluster/health"));
        foreach (var problem in health.GetProperty("problems").EnumerateArray())
        {
            if (problem.GetProperty("code").GetString() is "jobs_dead" or "jobs_in_doubt" or "schedules_cut_off")
            {
                session.Note($"{problem.GetProperty("message")}");
            }
        }
    }

    private Command Wait()
    {
        var count = Values.Count("--nodes", "The number of nodes that must be ready", 1, 1, 256);
        return session.Command(
            "wait",
            "Wait until enough nodes are ready and each vnode has its replicas",
            [count, _timeout],
            () => Waiting.ForNodesAsync(session.Get(count)));
    }

    private Command Join() => session.Command(
        "join", "Add a running node, and wait until it has its replicas", [_node, _timeout], async () =>
        {
            var node = await ChangeNodeAsync("/cluster/join");
            return await Waiting.UntilAsync(
                $"{node} has its replicas",
                cluster => cluster.Find(node) is { IsPlanned: true, IsReady: true, ReplicaCount: > 0 });
        });

    private Command Remove() => session.Command(
        "remove", "Remove a node, and wait until the others have its replicas", [_node, _timeout], async () =>
        {
            var node = await ChangeNodeAsync("/cluster/remove");
            return await Waiting.UntilAsync(
                $"{node} has no replicas",
                cluster => cluster.Find(node) is null or { IsPlanned: false, ReplicaCount: 0 });
        });

    private Command Forget() => session.Command(
        "forget", "Forget a node that was removed and has stopped, and free its name", [_node], async () =>
        {
            var node = await ChangeNodeAsync("/cluster/forget");
            session.Note($"{node} is forgotten. Its old directories can no longer start in this cluster.");
            return ExitStatus.Done;
        });

    private async Task<string> ChangeNodeAsync(string path)
    {
        var node = session.Get(_node);
        await session.SendAsync(new(HttpMethod.Post, path, $$"""{"node_id":{{Values.Quoted(node)}}}"""));
        return node;
    }

    private Command Configure()
    {
        var replicas = Field.Number("--replicas", "replicas", "The replicas of each vnode: 1 to 7").AsRequired();
        return session.Command("configure", "Change the number of replicas", [replicas], async () =>
        {
            var body = Field.Read(session, [replicas]);
            body["vnodes"] = $"{(await session.GetClusterAsync()).VNodes.Count}";
            await session.SendAsync(new(HttpMethod.Post, "/cluster/configure", Field.ObjectOf(body)));
            session.Note("The replicas move in the background. 'tm cluster wait' waits until they are in place.");
            return ExitStatus.Done;
        });
    }
}
