using System.Security.Cryptography;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Sealing;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>Compares the SQL database with the disk of a starting node, before anything else writes to it.</summary>
internal sealed partial class SqlStart(SiloSettings settings, SqlDatabase sql, ILogger logger, TimeProvider time)
{
    /// <summary>How long a node waits for running nodes to repair the database: five of their checks.</summary>
    private const int WaitSecondsMax = 10;

    /// <summary>After this time of conflicts or of a restore, the node gives up.</summary>
    private const int TriesSecondsMax = 600;

    private const string Waiting = "the SQL database is empty or older than this disk, and other nodes may repair it";

    /// <summary>Creates the schema and the secrets of a new cluster, or writes back what the database has lost.
    /// </summary>
    /// <param name="noteWaiting">Receives the reason while the node waits for other nodes.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="SqlMismatchException">The database does not match the disk, or nodes of an old release are
    /// running.</exception>
    /// <exception cref="BadSettingsException">The database belongs to another application.</exception>
    public async Task<ClusterSecret> PrepareAsync(Action<string> noteWaiting, CancellationToken cancellation)
    {
        var node = ReadNode();
        var (found, repair) = await RepairAsync(node, noteWaiting, cancellation);
        if (repair.Refusal is { } refusal)
        {
            throw new SqlMismatchException(refusal);
        }

        if (repair.Plan is { } plan)
        {
            LogPlanWritten(logger, plan.Revision);
        }

        if (node.IsKeyLost(found))
        {
            LogCredentialsLost(logger, node.NameRoutes());
        }

        await new OldNodes(sql, settings.Cluster.Id, () => ReadLevelAsync(cancellation), time)
            .CheckStoppedAsync(noteWaiting, cancellation);
        var secrets = found.Secrets.Concat(repair.Secrets).ToDictionary();
        var defaultKey = Convert.FromBase64String(secrets[ClusterSecret.RouteKeyName]);
        return new ClusterSecret(Convert.FromBase64String(secrets[ClusterSecret.Name]))
        {
            RouteKeys = [.. settings.Encryption.ReadKeys(), defaultKey],
            Identity = secrets[SqlContent.IdentityName],
        };
    }

    /// <summary>Adds what a local node has left. Only its plan reveals a disk that was put back from an older copy.
    /// </summary>
    private static StartingNode WithLocalPlan(StartingNode node, PlanRecord? local)
    {
        if (local?.Plan is not { } plan || (node.Copy is not null && node.Copy.Identity != local.Identity))
        {
            return node;
        }

        var keys = local.RouteKeys.Select(Convert.FromBase64String).ToList();
        var unused = new KeyUse(KeyUse.IdOf(keys[^1]), Revision: 0, RouteCount: 0, Routes: []);
        var copy = node.Copy ?? new ClusterCopy(local.Identity, plan, MembershipVersion: 0, unused);
        return node with
        {
            Copy = copy with { Plan = PlanMerge.Of(plan, copy.Plan) },
            FileKeys = [.. node.FileKeys, .. keys],
        };
    }

    private async Task<(SqlContent Found, SqlRepair Repair)> RepairAsync(
        StartingNode node, Action<string> noteWaiting, CancellationToken cancellation)
    {
        var cluster = new SqlCluster(sql, settings.Cluster.Id, time);
        for (var second = 0; second <= TriesSecondsMax; second++)
        {
            var mayWait = second < WaitSecondsMax;
            var result = await cluster.TryRepairAsync(
                found => mayWait && node.ShouldWait(found) ? new SqlRepair { Refusal = Waiting } : node.Decide(found),
                cancellation);
            if (result is { Repair.Refusal: not Waiting })
            {
                return result.Value;
            }

            noteWaiting(Waiting);
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellation);
        }

        throw new SqlMismatchException(
            "The SQL database keeps changing, or its tables have no primary keys: a restore is under way or has "
            + "failed. Nothing was changed.");
    }

    private async Task<int> ReadLevelAsync(CancellationToken cancellation) =>
        (await new SqlCluster(sql, settings.Cluster.Id, time).TryReadAsync(cancellation))?.Plan?.Level ?? 0;

    private StartingNode ReadNode()
    {
        var directory = settings.Node.DataDirectory;
        try
        {
            // Without the disk's identity, the node starts as a new one.
            var isUsed = ClusterCopy.IsUsed(directory);
            var copy = isUsed ? ClusterCopy.Read(directory) : null;
            var node = new StartingNode(settings.Sql, isUsed, copy, settings.Encryption.ReadKeys(), (Draw(), Draw()))
            {
                Name = settings.Node.Name,
            };
            return settings.Sql.Rebuild && SqlDatabase.FileOf(settings.Sql) is { } file
                ? WithLocalPlan(node, PlanRecord.Read(Path.GetDirectoryName(file)!))
                : node;
        }
        catch (InvalidDataException newer)
        {
            throw new SqlMismatchException(newer.Message);
        }

        static string Draw() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(ClusterSecret.SecretBytes));
    }

    [LoggerMessage(31, LogLevel.Warning,
        "The SQL database had lost the cluster's plan. The node has written revision {Revision} from its disk.")]
    private static partial void LogPlanWritten(ILogger logger, int revision);

    [LoggerMessage(32, LogLevel.Error, "The credentials of these routes cannot be decrypted. Their jobs wait until "
        + "you store the credentials again: {Routes}")]
    private static partial void LogCredentialsLost(ILogger logger, string routes);
}
