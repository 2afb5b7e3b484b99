using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Finds out whether a cluster is new to a backup.</summary>
/// <remarks>An interrupted restore leaves a new cluster with databases. So an empty database, whose name has the time
/// of the backup, marks the cluster until the restore is complete.</remarks>
internal sealed class RestoreTarget(Session session, TimeMachineClient client, BackupFile file)
{
    private readonly string _markPath =
        RestPath.Of("database", $"unfinished-restore-{file.BegunAt.ToUnixTimeMilliseconds()}");

    public async Task<bool> IsMarkedAsync()
    {
        var mark = await session.SendAsync(new(HttpMethod.Get, _markPath), client);
        return mark.GetProperty("version").GetInt64() > 0;
    }

    public Task MarkAsync() => session.SendAsync(new(HttpMethod.Put, _markPath, "{}"), client);

    public Task UnmarkAsync() => session.SendAsync(new(HttpMethod.Delete, _markPath), client);

    /// <summary>A database vanishes with its last route, so a cluster without databases may have been in use too:
    /// it is the one that was backed up, or has changed since.</summary>
    public async Task<bool> IsInUseAsync(PageSender pages)
    {
        if (await HasDatabasesAsync(session, client)
            || (file.Cluster is { } source && source == (await client.GetClusterAsync(session.Token)).Fingerprint))
        {
            return true;
        }

        var response = await pages.SendAsync(new JsonObject(), data: null);
        return response.TryGetProperty("changed_offset", out var offset) && offset.GetInt64() > file.RoutesOffset;
    }

    public static async Task<bool> HasDatabasesAsync(Session session, TimeMachineClient client)
    {
        var page = await session.SendAsync(new(HttpMethod.Get, "/database?limit=1"), client);
        return page.GetProperty("databases").GetArrayLength() > 0;
    }
}
