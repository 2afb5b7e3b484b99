namespace TimeMachine.Cli.Commands;

/// <summary>Removes a node from the cluster, and waits until the other nodes have its replicas.</summary>
internal static class NodeRemoval
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(1);

    public static async Task<int> RunAsync(Session session, string node, TimeSpan? timeout)
    {
        var watcher = new StopWatcher(session, node, timeout ?? DefaultTimeout);
        var check = await watcher.UntilAsync(static _ => true);
        var left = check.Memberships;
        await session.SendAsync(new(HttpMethod.Post, "/cluster/remove", $$"""{"node_id":{{Values.Quoted(node)}}}"""));
        await Progress.ShowAsync(session, "replicas moved", left, async advance => check = await watcher.UntilAsync(
            now =>
            {
                // A vnode counts again during an election, but the bar does not move back.
                var least = Math.Min(left, now.Memberships);
                advance(left - least);
                left = least;
                return now.Memberships == 0;
            },
            isQuiet: true));
        session.Output.WriteResult(
            check.Memberships == 0
                ? $"{node} has no replicas. It may be stopped, and its disks are no longer needed."
                : $"Timed out: {node} still has {Plural.Of(check.Memberships, "replica")}, and the move continues. "
                    + $"Do not stop it. '{ShellCommand.Of($"tm cluster join {node}")}' undoes the removal.",
            check.Json);
        return check.Memberships == 0 ? ExitStatus.Done : ExitStatus.Refused;
    }
}
