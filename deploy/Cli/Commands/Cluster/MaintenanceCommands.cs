namespace TimeMachine.Cli.Commands;

/// <summary>The commands that prepare the stop of a node.</summary>
internal sealed class MaintenanceCommands(Session session)
{
    private readonly Argument<string> _node = new("node") { Description = "The node's name, such as node2" };

    private string Node => session.Get(_node);

    public static IEnumerable<Command> Create(Session session)
    {
        var commands = new MaintenanceCommands(session);
        return [commands.MayStop(), commands.Drain(), commands.Decommission()];
    }

    private Command MayStop()
    {
        var wait = Duration("--wait", "How long to wait until the node may be stopped. Default: not at all");
        var acceptsOutage = new Option<bool>("--accept-outage")
        {
            Description = "Succeed also if the cluster keeps too few replicas to work without the node",
        };
        return session.Command(
            "may-stop",
            "Check that every vnode keeps its majority without a node. The exit status is 0 only then",
            [_node, wait, acceptsOutage],
            async () =>
            {
                var check = await Watch(session.Get(wait)).UntilAsync(
                    static check => check.MayStop || check.IsOutageUnavoidable);
                return Show(check, check.MayStop || (check.IsOutageUnavoidable && session.Get(acceptsOutage)));
            });
    }

    private Command Drain()
    {
        var lasts = Duration("--for", "How long the drain lasts, unless the node restarts. Default: 10m");
        var timeout = Duration("--timeout", "How long to wait. Default: 3m");
        var undo = new Option<bool>("--undo") { Description = "End the drain now" };
        return session.Command(
            "drain",
            "Move the leaders off a node, and wait until it may be stopped",
            [_node, lasts, timeout, undo],
            () => session.Get(undo)
                ? EndDrainAsync()
                : DrainAsync(session.Get(lasts), Watch(session.Get(timeout) ?? ClusterWait.DefaultTimeout)));
    }

    private async Task<int> DrainAsync(TimeSpan? lasts, StopWatcher watcher)
    {
        var body = lasts is { } time ? $$"""{"for_ms":{{(long)time.TotalMilliseconds}}}""" : "{}";
        await watcher.BeginDrainAsync(body);
        var check = await watcher.UntilAsync(static now => !now.IsDrained || now is { MayStop: true, Leaders: 0 });
        if (check is { IsDrained: true, MayStop: true, Leaders: 0 })
        {
            var undo = ShellCommand.Of($"tm node drain {Node} --undo");
            session.Note($"{Node} is drained. Its restart or '{undo}' ends the drain early.");
            return Show(check, isGood: true);
        }

        session.Note($"{Node} was not drained in time: it leads {check.Leaders} groups, and {check.Reason}.");
        await EndDrainAsync();
        return ExitStatus.Refused;
    }

    private async Task<int> EndDrainAsync()
    {
        var done = await session.SendAsync(new(HttpMethod.Delete, StopWatcher.PathOf(Node, "drain")));
        session.Output.WriteResult($"{Node} may lead vnodes again.", done);
        return ExitStatus.Done;
    }

    private Command Decommission()
    {
        var timeout = Duration("--timeout", "How long to wait. Default: 1h");
        return session.Command(
            "decommission",
            "Remove a node from the cluster, and wait until the other nodes have its replicas",
            [_node, timeout],
            () => NodeRemoval.RunAsync(session, Node, session.Get(timeout)));
    }

    private int Show(StopStatus check, bool isGood)
    {
        var vnodes = check.EndangeredVNodes.Count > 0 ? $" Vnodes: {string.Join(' ', check.EndangeredVNodes)}." : "";
        var advice = isGood ? "You have accepted this outage."
            : check.IsOutageUnavoidable ? "Waiting does not help. Use may-stop --accept-outage to allow the outage."
            : "Do not stop it now.";
        var text = check.MayStop
            ? $"{Node} may be stopped: {check.Reason}."
            : $"Without {Node}, {check.Reason}.{vnodes} {advice}";
        session.Output.WriteResult(text, check.Json);
        return isGood ? ExitStatus.Done : ExitStatus.Refused;
    }

    private StopWatcher Watch(TimeSpan? timeout) => new(session, Node, timeout ?? TimeSpan.Zero);

    private static Option<TimeSpan?> Duration(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "duration",
        CustomParser = Values.Parser(static text => (TimeSpan?)Values.DurationOf(text)),
    };
}
