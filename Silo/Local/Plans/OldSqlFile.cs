using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Links;
using TimeMachine.Silo.Sql;
using TimeMachine.Storage.Files;

namespace TimeMachine.Silo.Plans;

/// <summary>The SQLite file that a silo has left in the directory of a local node: one of version 0.5 or older, or that
/// of <c>tm dev</c> or Aspire.</summary>
/// <remarks>Format: docs/formats/local-directory.md.</remarks>
internal sealed partial class OldSqlFile(string directory, string cluster, ILogger log)
{
    private const int BusySeconds = 1;
    private const int SqliteBadStatement = 1;
    private const int SqliteCorrupt = 11;
    private const int SqliteNoDatabase = 26;

    /// <summary>Version 0.5 keeps a second copy of the plan, which reveals a flipped bit.</summary>
    private const string FindTwin = "SELECT 1 FROM sqlite_schema WHERE name = 'TimeMachineTwin'";

    private const string FindDifference = $"""
        SELECT 1 FROM OrleansStorage
        WHERE {SqlRows.PlanBytes} NOT IN (SELECT {SqlRows.PlanBytes} FROM TimeMachineTwin)
        """;

    /// <summary>The main file comes first, because it may be outdated without the others.</summary>
    private static readonly string[] Parts = ["", "-wal", "-shm", "-journal"];

    public string FullPath { get; } = Path.Combine(directory, "cluster.db");

    /// <summary>Why <see cref="TryReadAsync"/> could not use the file; null if it could, or if there is none.</summary>
    public Exception? Error { get; private set; }

    /// <summary>Whether the error says nothing about the content, as with a lock or a full disk.</summary>
    public bool MayBeIntact => Error is not null && !IsDamage(Error);

    /// <summary>Returns null if the file is missing or cannot be read, or does not match the node's disk.</summary>
    public async Task<PlanRecord?> TryReadAsync(ClusterCopy? copy, CancellationToken cancellation)
    {
        if (!File.Exists(FullPath))
        {
            return null;
        }

        // SQLite needs room on the disk even to read.
        Delete(FullPath + "-reserve");
        try
        {
            return await ReadAsync(copy, cancellation);
        }
        catch (Exception error) when (error is not (OperationCanceledException or OutOfMemoryException
            or TypeInitializationException))
        {
            // Damaged bytes can cause almost any error in SQLite, and in the parsers of its rows.
            Error = error;
            return null;
        }
    }

    /// <summary>Deletes the file, renames it if it is damaged, or leaves it if it <see cref="MayBeIntact"/>. The result
    /// of <see cref="TryReadAsync"/> must be stored first. This also deletes the files that an interrupted call has
    /// left.</summary>
    public void Remove()
    {
        if (MayBeIntact)
        {
            return;
        }

        if (Error is not null)
        {
            SetAside();
            LogSetAside(log, FullPath, Error.Message);
        }

        foreach (var suffix in Parts.SelectMany(static part => new[] { part, ".new" + part }).Append("-join"))
        {
            Delete(FullPath + suffix);
        }
    }

    private static void Delete(string file) => HeldFiles.Retry(() => File.Delete(file));

    private static bool IsDamage(Exception error) => error is SqliteException sqlite
        ? sqlite.SqliteErrorCode is SqliteBadStatement or SqliteCorrupt or SqliteNoDatabase
        : error is not (IOException or UnauthorizedAccessException or DllNotFoundException);

    private static bool IsSecret(string value) =>
        Convert.TryFromBase64String(value, new byte[ClusterSecret.SecretBytes], out var byteCount)
        && byteCount == ClusterSecret.SecretBytes;

    private static async Task<bool> HasRowAsync(SqliteConnection file, string query, CancellationToken cancellation)
    {
        await using var command = SqlCommands.Create(file, transaction: null, query);
        return await command.ExecuteScalarAsync(cancellation) is not null;
    }

    private async Task<PlanRecord> ReadAsync(ClusterCopy? copy, CancellationToken cancellation)
    {
        var address = new SqliteConnectionStringBuilder
        {
            DataSource = FullPath,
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

        var found = await new SqlRows(file, transaction: null, cluster).ReadAsync(cancellation);
        if (found.Identity is null || found.IsForeignTo(copy?.Identity, copy?.Plan))
        {
            throw new InvalidDataException("It does not match the node's disk.");
        }

        // Replaced keys have longer names than the default key.
        var keys = from secret in found.Secrets
                   where secret.Key.StartsWith(ClusterSecret.RouteKeyName, StringComparison.Ordinal)
                   where IsSecret(secret.Value)
                   orderby secret.Key.Length descending
                   select secret.Value;
        return new PlanRecord(found.Identity, [.. keys], found.Plan);
    }

    private void SetAside()
    {
        var aside = FullPath + ".damaged";
        Array.ForEach(Parts, part => Delete(aside + part));
        foreach (var part in Parts.Where(part => File.Exists(FullPath + part)))
        {
            HeldFiles.Retry(() => File.Move(FullPath + part, aside + part));
        }
    }

    [LoggerMessage(LogLevel.Warning, "{File} is damaged, so the node has renamed it. It held no jobs. {Reason}")]
    private static partial void LogSetAside(ILogger log, string file, string reason);
}
