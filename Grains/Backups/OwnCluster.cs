using System.Text.Json.Nodes;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Metrics;

namespace TimeMachine.Grains.Backups;

/// <summary>Reads the pages of a backup through the node's grains.</summary>
internal sealed class OwnCluster(IGrainFactory grains, NodeServiceOptions options) : IOwnCluster
{
    /// <summary>A backup leaves this much space on a disk that the node needs for its jobs.</summary>
    private const int FreeMibMin = 128;

    public async Task<JsonObject> ReadPageAsync(string? cursor, CancellationToken token)
    {
        CheckSpace();
        var page = await grains.Backups().ReadAsync(database: null, cursor).WaitAsync(token);
        return page.Error is { } error ? throw new PageRefusedException(error) : LineOf(page);
    }

    public PageFailure Classify(Exception failure) => failure switch
    {
        PageRefusedException { Code: ErrorCodes.VNodeDamaged } => PageFailure.Damage,
        PageRefusedException refusal when ErrorMessages.StatusOf(refusal.Code) is 429 or 503 or 504 =>
            PageFailure.Transient,
        TimeoutException or OrleansException => PageFailure.Transient,
        _ => PageFailure.Final,
    };

    public async Task<ClusterLayout?> FindLayoutAsync(CancellationToken token)
    {
        var cluster = await grains.Cluster().DescribeAsync().WaitAsync(token);
        if (cluster.Error is not null)
        {
            return null;
        }

        var leaderless = cluster.VNodes.Where(static vnode => vnode.Leader is null);
        return new ClusterLayout(
            cluster.VNodeCount,
            [.. leaderless.Select(static vnode => vnode.Number)],
            HasSystemLeader: cluster.SystemLeader is not null);
    }

    public async Task<ErrorReply?> RecordBackupAsync()
    {
        try
        {
            return (await grains.Cluster().RecordBackupAsync()).Error;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The plan is in the SQL database, which a backup does not need.
            return new ErrorReply(ErrorCodes.Unavailable, error.Message);
        }
    }

    /// <summary>Returns the fields of <c>GET /backup</c>.</summary>
    internal static JsonObject LineOf(BackupReply page)
    {
        var line = new JsonObject
        {
            ["kind"] = page.Kind,
            ["count"] = (long)page.Count,
            ["offset"] = page.Offset,
            ["due"] = new JsonArray([.. page.DueMs.Select(static due => (JsonNode)due)]),
            ["active_routes"] = new JsonArray([.. page.ActiveRoutes.Select(ObjectOf)]),
            ["data"] = Convert.ToBase64String(page.Data.Span),
            ["cursor"] = page.Cursor,
        };
        if (!page.LossTimesMs.IsEmpty)
        {
            line["losses"] = new JsonArray([.. page.LossTimesMs.Select(static lostAt => (JsonNode)lostAt)]);
        }

        return line;
    }

    private static JsonObject ObjectOf(RouteName route) => new() { ["db"] = route.Database, ["id"] = route.Id };

    private static long SizeOf(string directory) => new DriveInfo(Path.GetFullPath(directory)).TotalSize;

    /// <summary>.NET does not say whether two paths are on one disk, so disks of the same size count as one.</summary>
    private void CheckSpace()
    {
        var scarce = DiskMetrics.Read(options.Node).FindAll(static disk => disk.FreeBytes >> 20 < FreeMibMin);
        if (scarce.Exists(disk => disk.SizeBytes == SizeOf(options.Backup.Directory)))
        {
            throw new IOException(
                $"The backups share a disk with the node's data, and it has less than {FreeMibMin} MiB free. "
                + "Free some space, or lower Backup:Keep.");
        }
    }

    private sealed class PageRefusedException(ErrorReply error) : IOException($"{error.Code}: {error.Message}")
    {
        public string Code => error.Code;
    }
}
