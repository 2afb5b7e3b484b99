using Microsoft.Data.Sqlite;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;
using TimeMachine.Storage.Files;

namespace TimeMachine.Silo.Sql;

/// <summary>The SQLite file of a local node, which each start writes anew. The holder of the directory's lock is the
/// only member, so the earlier members are left out. No damage survives, although SQLite has no checksums.</summary>
/// <remarks>Format: docs/formats/local-directory.md.</remarks>
internal sealed partial class LocalSqlFile(string path, SiloSettings settings, ILogger log, TimeProvider time)
{
    private const int BusySeconds = 1;

    /// <summary>SQLite keeps a second copy of the plan, by which a flipped bit is found. The plan on the disk cannot
    /// simply replace it, because only this one reveals that the disk was put back from an older copy.</summary>
    private const string AddTwin = $"""
        CREATE TABLE TimeMachineTwin AS SELECT {SqlRows.PlanBytes} FROM OrleansStorage;
        CREATE TRIGGER TimeMachineTwinOfInsert AFTER INSERT ON OrleansStorage
        BEGIN INSERT INTO TimeMachineTwin VALUES (NEW.{SqlRows.PlanBytes}); END;
        CREATE TRIGGER TimeMachineTwinOfUpdate AFTER UPDATE ON OrleansStorage
        BEGIN UPDATE TimeMachineTwin SET {SqlRows.PlanBytes} = NEW.{SqlRows.PlanBytes}; END
        """;

    private const string FindTwin = "SELECT 1 FROM sqlite_schema WHERE name = 'TimeMachineTwin'";

    private const string FindDifference = $"""
        SELECT 1 FROM OrleansStorage
        WHERE {SqlRows.PlanBytes} NOT IN (SELECT {SqlRows.PlanBytes} FROM TimeMachineTwin)
        """;

    private static readonly string[] Suffixes = ["-wal", "-shm", "-journal", ""];
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns null for a node of a cluster.</summary>
    public static LocalSqlFile? Of(SiloSettings settings, SqlDatabase sql, ILogger log, TimeProvider time) =>
        settings.Use != NodeUse.Cluster && sql.FilePath is { } file ? new(file, settings, log, time) : null;

    /// <summary>Waits until the node of a killed application has ended. It may still write to the file.</summary>
    public async Task WaitUntilUnusedAsync(Action<string> noteWaiting, CancellationToken cancellation)
    {
        while (DiskUse.IsLocked(settings.Node.DataDirectory))
        {
            noteWaiting("another process has the node's disk");
            await Task.Delay(Pause, time, cancellation);
        }
    }

    /// <summary>Replaces the file by one with the plan and the secrets, as far as it or the disk still has them.
    /// </summary>
    /// <exception cref="SqlMismatchException">The plan is lost in both places.</exception>
    public async Task RenewAsync(StartingNode node, CancellationToken cancellation)
    {
        var (found, damage) = await TryReadAsync(node.Copy, cancellation);
        if (node.IsDiskUsed && node.Copy is null && found.Plan is null)
        {
            throw new SqlMismatchException(
                $"Both '{path}' and its copy 'cluster' in '{settings.Node.DataDirectory}' are damaged or missing. "
                + "Nothing was changed. Put one of the two files back from a copy of the directory, or move the "
                + "directory away and restore a backup.");
        }

        var next = path + ".new";
        await WriteAsync(next, RowsOf(found, node.Copy), cancellation);
        if (damage is not null && (node.IsDiskUsed || File.Exists(path)))
        {
            SetAside(damage);
        }

        Delete(path, Suffixes[..^1]);
        HeldFiles.Retry(() => File.Move(next, path, overwrite: true));
    }

    /// <summary>Moves the file away, and keeps it until the next one is damaged.</summary>
    public void SetAside(string reason)
    {
        var aside = path + ".damaged";
        Delete(aside, Suffixes);
        foreach (var suffix in Suffixes.Where(suffix => File.Exists(path + suffix)))
        {
            HeldFiles.Retry(() => File.Move(path + suffix, aside + suffix));
        }

        LogSetAside(log, path, reason);
    }

    private static SqlRepair RowsOf(SqlContent found, ClusterCopy? copy)
    {
        var secrets = found.Secrets.Where(static secret => IsKept(secret.Key, secret.Value)).ToDictionary();
        if (copy is not null)
        {
            secrets[SqlContent.IdentityName] = copy.Identity;
        }

        return new SqlRepair { Secrets = secrets, Plan = SqlRepair.PlanFor(found, copy?.Plan) ?? found.Plan };
    }

    private static bool IsKept(string name, string value) =>
        (name is ClusterSecret.Name or SqlContent.IdentityName or OldNodes.Mark
            || name.StartsWith(ClusterSecret.RouteKeyName, StringComparison.Ordinal))
        && Convert.TryFromBase64String(value, new byte[SqlSecrets.SecretBytes], out var byteCount)
        && byteCount == SqlSecrets.SecretBytes;

    private static void Delete(string file, string[] suffixes)
    {
        foreach (var suffix in suffixes)
        {
            HeldFiles.Retry(() => File.Delete(file + suffix));
        }
    }

    private static async Task<bool> HasRowAsync(SqliteConnection file, string query, CancellationToken cancellation)
    {
        await using var command = SqlSchema.Command(file, transaction: null, query);
        return await command.ExecuteScalarAsync(cancellation) is not null;
    }

    /// <returns>The rows; or no rows, and why the file cannot be used.</returns>
    private async Task<(SqlContent Found, string? Damage)> TryReadAsync(
        ClusterCopy? copy, CancellationToken cancellation)
    {
        try
        {
            var found = await ReadAsync(cancellation);
            return found.IsForeignTo(copy?.Identity, copy?.Plan)
                ? (new SqlContent(), "It does not match the node's disk.")
                : (found, null);
        }
        catch (Exception error) when (error is not (OperationCanceledException or OutOfMemoryException
            or TypeInitializationException))
        {
            // Damaged bytes can cause almost any error in SQLite, and in the parsers of its rows.
            return (new SqlContent(), error.Message);
        }
    }

    private async Task<SqlContent> ReadAsync(CancellationToken cancellation)
    {
        var address = new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
            DefaultTimeout = BusySeconds,
        };
        await using var file = new SqliteConnection(address.ToString());
        await file.OpenAsync(cancellation);
        if (await HasRowAsync(file, FindTwin, cancellation) && await HasRowAsync(file, FindDifference, cancellation))
        {
            throw new InvalidDataException("The two copies of its plan differ.");
        }

        return await new SqlRows(file, transaction: null, settings.Cluster.Id).ReadAsync(cancellation);
    }

    private async Task WriteAsync(string file, SqlRepair rows, CancellationToken cancellation)
    {
        Delete(file, Suffixes);
        var address = new SqliteConnectionStringBuilder { DataSource = file };
        var sql = new SqlDatabase(new() { Provider = SqlSettings.Sqlite, ConnectionString = address.ToString() });
        await using var connection = sql.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);
        await using var transaction = await SqlDatabase.BeginExclusiveAsync(connection, cancellation);
        await new SqlSchema(sql).CreateAsync(connection, transaction, cancellation);
        await SqlSchema.ExecuteAsync(connection, transaction, $"{SqlSecrets.Create}; {AddTwin}", cancellation);
        await new SqlRows(connection, transaction, settings.Cluster.Id)
            .TryWriteAsync(rows, new SqlContent(), time.GetUtcNow().UtcDateTime, cancellation);
        await transaction.CommitAsync(cancellation);

        // Closing would do the same, but reports no error. The rows must be in the file that is renamed.
        await SqlSchema.ExecuteAsync(connection, transaction: null, "PRAGMA wal_checkpoint(TRUNCATE)", cancellation);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "{File} is damaged, locked or missing, so the node writes it again. It held no jobs. {Reason}")]
    private static partial void LogSetAside(ILogger log, string file, string reason);
}
