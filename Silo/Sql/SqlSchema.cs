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

    private const string CreateVersions =
        "CREATE TABLE IF NOT EXISTS TimeMachineSchema (Version integer NOT NULL PRIMARY KEY)";

    private const string CountQueries = "SELECT count(*) FROM OrleansQuery";
    private const string ReadVersion = "SELECT coalesce(max(Version), 0) FROM TimeMachineSchema";

    /// <summary>Versions are only added. The table that 0.2.0 created has no key, so PostgreSQL refuses to update or
    /// delete its rows while a publication includes it.</summary>
    private static readonly string AddVersion = FormattableString.Invariant(
        $"INSERT INTO TimeMachineSchema (Version) SELECT {Version} WHERE ({ReadVersion}) < {Version}");

    /// <summary>Opens a connection, and begins an exclusive transaction in a database that is ours or unused.</summary>
    /// <exception cref="BadSettingsException">The database belongs to another application.</exception>
    public static async Task<DbTransaction> BeginAsync(DbConnection connection, CancellationToken cancellation)
    {
        await SqlDatabase.OpenAsync(connection, cancellation);

        // The first check protects SQLite's journal mode. The second one holds until the commit.
        await SqlOwnership.CheckAsync(connection, transaction: null, cancellation);
        var transaction = await SqlDatabase.BeginExclusiveAsync(connection, cancellation);
        await SqlOwnership.CheckAsync(connection, transaction, cancellation);
        return transaction;
    }

    /// <summary>Creates or updates the schema within a transaction of <see cref="BeginAsync"/>.</summary>
    /// <returns>Whether the script ran.</returns>
    public async Task<bool> CreateAsync(
        DbConnection connection, DbTransaction transaction, CancellationToken cancellation)
    {
        await ExecuteAsync(connection, transaction, CreateVersions, cancellation);
        var isDue = await IsDueAsync(connection, transaction, cancellation);
        if (isDue)
        {
            await ExecuteAsync(connection, transaction, database.Script, cancellation);
            await ExecuteAsync(connection, transaction, AddVersion, cancellation);
        }

        return isDue;
    }

    /// <summary>Runs trusted SQL. The text must never contain external input.</summary>
    public static async Task ExecuteAsync(
        DbConnection connection, DbTransaction? transaction, string text, CancellationToken cancellation)
    {
        await using var command = SqlCommands.Create(connection, transaction, text);
        await command.ExecuteNonQueryAsync(cancellation);
    }

    /// <summary>Returns whether the script must run: the schema is older, or its statements were deleted.</summary>
    /// <exception cref="DbException">There is no table of versions.</exception>
    public static async Task<bool> IsDueAsync(
        DbConnection connection, DbTransaction? transaction, CancellationToken cancellation) =>
        await ReadNumberAsync(connection, transaction, ReadVersion, cancellation) is var stored
        && (stored < Version
            || (stored == Version && await ReadNumberAsync(connection, transaction, CountQueries, cancellation) == 0));

    private static async Task<int> ReadNumberAsync(
        DbConnection connection, DbTransaction? transaction, string query, CancellationToken cancellation)
    {
        await using var command = SqlCommands.Create(connection, transaction, query);
        return Convert.ToInt32(await command.ExecuteScalarAsync(cancellation), CultureInfo.InvariantCulture);
    }
}
