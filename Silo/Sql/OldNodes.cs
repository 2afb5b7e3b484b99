using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Sql;

/// <summary>Finds running nodes that work below <see cref="ClusterPlan.LevelFloor"/>. They would end at the first
/// message of this node.</summary>
/// <remarks>A killed member stays active in the table, but its heartbeat there stops. A running member is an old one
/// if the mark is missing, or if the plan stays at a level below the floor: a node of this release raises it right
/// after it has joined.</remarks>
/// <param name="database">The cluster's database.</param>
/// <param name="cluster">The cluster's id.</param>
/// <param name="readLevel">Reads the plan's level; 0 for none.</param>
/// <param name="time">The clock for the waits.</param>
internal sealed class OldNodes(SqlDatabase database, string cluster, Func<Task<int>> readLevel, TimeProvider time)
{
    /// <summary>A member writes a heartbeat every 5 s, and Orleans ignores one that has missed three.</summary>
    private const int SilenceSeconds = 15;

    /// <summary>How long a running member may take to raise the plan's level.</summary>
    private const int RaiseSeconds = 30;

    /// <summary>The name of the mark in the table of secrets, which each node since 0.1.0 writes before it joins. Its
    /// value has no meaning.</summary>
    public const string Mark = "protocol-2";

    private const string ReadActive = """
        SELECT SiloName, CAST(IAmAliveTime AS text) FROM OrleansMembershipTable
        WHERE DeploymentId = @cluster AND Status = 3
        """;

    /// <summary>Writes the mark when no old node can be running. After old nodes were killed, that takes 15 s.
    /// </summary>
    /// <exception cref="SqlMismatchException">An old node is running.</exception>
    public async Task CheckStoppedAsync(Action<string> noteWaiting, CancellationToken cancellation)
    {
        var secrets = new SqlSecrets(database);
        await secrets.EnsureTableAsync(cancellation);
        await WaitAsync(secrets, noteWaiting, cancellation);
        await secrets.ReadOrMakeAsync(cluster, Mark, cancellation);
    }

    private static SqlMismatchException RefusalOf(IEnumerable<string> names) => new(
        $"The cluster has running nodes of an older release ({string.Join(", ", names.Distinct().Order())}), which "
        + $"work below feature level {ClusterPlan.LevelFloor}. Stop all nodes, then start them with this release. To "
        + "avoid the stop, first upgrade to 0.5.0 and let the level rise. No stored job was changed. See "
        + "docs/upgrade.md.");

    private async Task WaitAsync(SqlSecrets secrets, Action<string> noteWaiting, CancellationToken cancellation)
    {
        List<(string Name, string Heartbeat)>? first = null;
        int? runningSince = null;
        for (var second = 0; second <= SilenceSeconds || runningSince is not null; second++)
        {
            // The members are read first: a node that has joined since then has written the mark too.
            var active = await ReadActiveAsync(cancellation);
            var hasMark = active.Count > 0 && await secrets.ReadAsync(cluster, Mark, cancellation) is not null;
            if (active.Count == 0 || (hasMark && await readLevel() is 0 or >= ClusterPlan.LevelFloor))
            {
                return;
            }

            if (active.Except(first ??= active).Any())
            {
                runningSince ??= second;
            }

            if (second - runningSince >= (hasMark ? RaiseSeconds : 0))
            {
                throw RefusalOf(active.Select(static member => member.Name));
            }

            noteWaiting("the node checks that the nodes of the older release have stopped");
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellation);
        }
    }

    private async Task<List<(string Name, string Heartbeat)>> ReadActiveAsync(CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await using var command = SqlCommands.Create(connection, transaction: null, ReadActive, ("cluster", cluster));
        await using var rows = await command.ExecuteReaderAsync(cancellation);
        var active = new List<(string, string)>();
        while (await rows.ReadAsync(cancellation))
        {
            active.Add((rows.GetString(0), rows.GetString(1)));
        }

        return active;
    }
}
