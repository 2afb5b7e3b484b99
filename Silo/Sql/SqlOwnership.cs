using System.Data.Common;
using Microsoft.Data.Sqlite;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Sql;

/// <summary>Refuses a database of another application. All Orleans applications use the same table names, so the names
/// alone prove nothing. Every release creates its tables and <c>TimeMachineSchema</c> in one transaction.</summary>
internal static class SqlOwnership
{
    private const string Versions = "timemachineschema";
    private const string Storage = "orleansstorage";
    private const string Secrets = "timemachinesecrets";
    private const int NamesShownMax = 5;

    // The journal mode and the write lock apply to the whole file, so each table counts.
    private const string SqliteColumns = """
        SELECT lower(m.name), lower(coalesce(c.name, ''))
        FROM sqlite_schema m LEFT JOIN pragma_table_info(
            CASE WHEN m.name LIKE 'Orleans%' OR m.name LIKE 'TimeMachine%' THEN m.name END) c
        WHERE m.type IN ('table', 'view') AND m.name NOT LIKE 'sqlite~_%' ESCAPE '~'
        """;

    // Relations and types that our unqualified names would find. Other tables do not concern us.
    private const string PostgreSqlColumns = """
        SELECT CAST(c.relname AS text), coalesce(CAST(a.attname AS text), '')
        FROM pg_catalog.pg_class c LEFT JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0
        WHERE c.relname ~ '^(orleans|timemachine)' AND pg_catalog.pg_table_is_visible(c.oid)
        UNION ALL
        SELECT CAST(t.typname AS text), '' FROM pg_catalog.pg_type t
        WHERE t.typname ~ '^(orleans|timemachine)' AND t.typrelid = 0 AND pg_catalog.pg_type_is_visible(t.oid)
        """;

    private const string PostgreSqlTablesWithoutKey = """
        SELECT 1 FROM pg_catalog.pg_class c
        WHERE c.relname IN
            ('orleansquery', 'orleansstorage', 'orleansmembershiptable', 'orleansmembershipversiontable',
            'timemachinesecrets')
        AND pg_catalog.pg_table_is_visible(c.oid)
        AND NOT EXISTS (SELECT 1 FROM pg_catalog.pg_index i WHERE i.indrelid = c.oid AND i.indisprimary)
        """;

    private static readonly string[] SchemaTables =
        [Versions, Storage, "orleansquery", "orleansmembershiptable", "orleansmembershipversiontable"];

    /// <summary>Returns if the database is ours or unused. It only reads.</summary>
    /// <exception cref="BadSettingsException">The database belongs to another application.</exception>
    public static async Task CheckAsync(
        DbConnection connection, DbTransaction? transaction, CancellationToken cancellation)
    {
        var isFile = connection is SqliteConnection;
        var columns = await ReadColumnsAsync(
            connection, transaction, isFile ? SqliteColumns : PostgreSqlColumns, cancellation);
        var taken = columns.Select(table => table.Key)
            .Where(name => isFile || name == Secrets || SchemaTables.Contains(name))
            .Order(StringComparer.Ordinal).ToList();
        if (taken.Count == 0 || IsOurs(columns))
        {
            return;
        }

        throw new BadSettingsException(
            $"{SqlSettings.Section}:{nameof(SqlSettings.ConnectionString)} names a database of another application: "
            + $"it has {string.Join(", ", taken.Take(NamesShownMax))}, but not the schema of Time Machine DB. "
            + "Nothing was changed. "
            + (isFile ? "Name a new file." : "Name an empty database, or an empty schema with 'Search Path'."));
    }

    /// <summary>Returns whether each of our tables that needs a primary key has one. A restore of PostgreSQL adds the
    /// keys after the rows, and fails if a node has inserted the same rows meanwhile.</summary>
    public static async Task<bool> HasKeysAsync(
        DbConnection connection, DbTransaction transaction, CancellationToken cancellation)
    {
        if (connection is SqliteConnection)
        {
            return true;
        }

        await using var command = SqlCommands.Create(connection, transaction, PostgreSqlTablesWithoutKey);
        return await command.ExecuteScalarAsync(cancellation) is null;
    }

    /// <summary>Release 0.1 added its version table to any database. The storage table of Orleans' own scripts, which
    /// has a hash column, shows such a database: no node has ever stored a plan in it.</summary>
    private static bool IsOurs(ILookup<string, string> columns) => SchemaTables.All(columns.Contains)
        && columns[Versions].Contains("version") && !columns[Storage].Contains("grainidhash");

    private static async Task<ILookup<string, string>> ReadColumnsAsync(
        DbConnection connection, DbTransaction? transaction, string query, CancellationToken cancellation)
    {
        await using var command = SqlCommands.Create(connection, transaction, query);
        await using var reader = await command.ExecuteReaderAsync(cancellation);
        var columns = new List<(string Table, string Name)>();
        while (await reader.ReadAsync(cancellation))
        {
            columns.Add((reader.GetString(0), reader.GetString(1)));
        }

        return columns.ToLookup(column => column.Table, column => column.Name, StringComparer.Ordinal);
    }
}
