using System.Data.Common;
using System.Globalization;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Sql;

/// <summary>Creates the tables and statements of Orleans, once per version of our scripts.</summary>
internal sealed class SqlSchema(SqlDatabase database)
{
    /// <summary>Increment this when a script changes. An older program leaves a newer schema unchanged.</summary>
    public const int Version = 1;

    /// <summary>The key of the advisory lock in PostgreSQL: any number that no other program uses.</summary>
    public const long LockKey = 0x54_4D_44_42;

    private const string CreateVersions = "CREATE TABLE IF NOT EXISTS TimeMachineSchema (Version integer NOT NULL)";
    private const string ReadVersion = "SELECT coalesce(max(Version), 0) FROM TimeMachineSchema";

    /// <summary>Creates the schema, or updates it if its version is lower.</summary>
    /// <exception cref="DbException">The database refuses a statement or does not respond.</exception>
    /// <exception cref="BadSettingsException">The database belongs to another application.</exception>
    public async Task EnsureAsync(CancellationToken cancellation)
    {
        await using var connection = database.CreateConnection();
        await SqlDatabase.OpenAsync(connection, cancellation);

        // The first check protects SQLite's journal mode. The second one holds until the commit.
        await SqlOwnership.CheckAsync(connection, transaction: null, cancellation);
        await using var transaction = await SqlDatabase.BeginExclusiveAsync(connection, cancellation);
        await SqlOwnership.CheckAsync(connection, transaction, cancellation);
        await ExecuteAsync(connection, transaction, CreateVersions, cancellation);
        if (await VersionAsync(connection, transaction, cancellation) < Version)
        {
            await ExecuteAsync(connection, transaction, database.Script, cancellation);
            await ExecuteAsync(connection, transaction, "DELETE FROM TimeMachineSchema", cancellation);
            await ExecuteAsync(
                connection, transaction, $"INSERT INTO TimeMachineSchema (Version) VALUES ({Version})", cancellation);
        }

        await transaction.CommitAsync(cancellation);
    }

    /// <summary>Runs trusted SQL. The text must never contain external input.</summary>
    public static async Task ExecuteAsync(
        DbConnection connection, DbTransaction? transaction, string text, CancellationToken cancellation)
    {
        await using var command = Command(connection, transaction, text);
        await command.ExecuteNonQueryAsync(cancellation);
    }

    private static async Task<int> VersionAsync(
        DbConnection connection, DbTransaction transaction, CancellationToken cancellation)
    {
        await using var command = Command(connection, transaction, ReadVersion);
        return Convert.ToInt32(await command.ExecuteScalarAsync(cancellation), CultureInfo.InvariantCulture);
    }

    /// <summary>Creates a command from trusted SQL.</summary>
    public static DbCommand Command(DbConnection connection, DbTransaction? transaction, string text)
    {
        var command = connection.CreateCommand();
        command.Transaction = transaction;
        command.CommandText = text;
        return command;
    }
}
