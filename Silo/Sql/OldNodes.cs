using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Sql;

/// <summary>Finds running nodes that work below <see cref="ClusterPlan.LevelFloor"/>. They would end at the first
/// message of this node.</summary>
/// <remarks>While the plan has a lower level, each node of this release writes a mark before it joins. So while there
/// is no mark, each active member is an old one. A killed member stays active in the table, but its heartbeat there
/// stops.</remarks>
internal sealed class OldNodes(SqlDatabase database, string cluster, TimeProvider time)
{
    /// <summary>A member writes a heartbeat every 5 s, and Orleans ignores one that has missed three.</summary>
    private const int WaitSecondsMax = 15;

    /// <summary>The name of the mark in the table of secrets. Its value has no meaning.</summary>
    public const string FloorMark = "level-6";

    /// <summary>A node of 0.5.0 starts beside running nodes only if it finds this mark.</summary>
    public const string Mark = "protocol-2";

    private const string ReadActive = """
        SELECT SiloName, CAST(IAmAliveTime AS text) FROM OrleansMembershipTable
        WHERE DeploymentId = @cluster AND Status = 3
        """;

    /// <summary>Writes the marks when no old node can be running. After old nodes were killed, that takes 15 s.
    /// </summary>
    /// <exception cref="SqlMismatchException">An old node is running.</exception>
    public async Task CheckStoppedAsync(int planLevel, CancellationToken cancellation)
    {
        var secrets = new SqlSecrets(database);
        await secrets.EnsureTableAsync(cancellation);
        if (planLevel < ClusterPlan.LevelFloor)
        {
            await WaitAsync(secrets, cancellation);
            await secrets.ReadOrMakeAsync(cluster, FloorMark, cancellation);
        }

        await secrets.ReadOrMakeAsync(cluster, Mark, cancellation);
    }

    private async Task WaitAsync(SqlSecrets secrets, CancellationToken cancellation)
    {
        List<(string Name, string Heartbeat)>? first = null;
        for (var second = 0; second <= WaitSecondsMax; second++)
        {
            // The members are read first: a node that has joined since then has written the mark too.
            var active = await ReadActiveAsync(cancellation);
            if (active.Count == 0 || await secrets.ReadAsync(cluster, FloorMark, cancellation) is not null)
            {
                return;
            }

            if (active.Except(first ??= active).Any())
            {
                var names = string.Join(", ", active.Select(static member => member.Name).Distinct().Order());
                throw new SqlMismatchException(
                    $"The cluster has running nodes of an older release ({names}), which work below feature "
                    + $"level {ClusterPlan.LevelFloor}. Stop all nodes, then start them with this release. To avoid "
                    + "the stop, first upgrade to 0.5.0 and let the level rise. No stored job was changed. See "
                    + "docs/upgrade.md.");
            }

            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellation);
        }
    }

    private async Task<List<(string Name, string Heartbeat)>> ReadActiveAsync(CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await using var command = SqlSecrets.Command(connection, transaction: null, ReadActive, ("cluster", cluster));
        await using var rows = await command.ExecuteReaderAsync(cancellation);
        var active = new List<(string, string)>();
        while (await rows.ReadAsync(cancellation))
        {
            active.Add((rows.GetString(0), rows.GetString(1)));
        }

        return active;
    }
}
