using System.Data.Common;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;
using Npgsql;
using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Sql;

/// <summary>Connects to the cluster's SQL database, and classifies its errors.</summary>
internal sealed class SqlDatabase
{
    private const int BusySeconds = 5;
    private const int SqliteBadStatement = 1;
    private const int SqliteBusy = 5;
    private const int SqliteLocked = 6;
    private const int SqliteReadOnly = 8;
    private const int SqliteCannotOpen = 14;
    private const int SqliteNoDatabase = 26;

    /// <summary>Npgsql has no type and no code for this error: each host is down or of the wrong kind.</summary>
    private const string NoSuitableHost = "No suitable host was found";

    /// <summary>PgBouncer gives all its errors the code 08P01. Only these texts show a refusal.</summary>
    private static readonly string[] PoolerRefusals =
    [
        "authentication failed", "no such user", "no such database", "not allowed", "login rejected", "SSL required",
        "unsupported startup parameter",
    ];

    private readonly bool _isSqlite;

    /// <summary>The settings must be validated. Creates the directory of an SQLite file.</summary>
    /// <exception cref="BadSettingsException">The directory cannot be created.</exception>
    public SqlDatabase(SqlSettings settings)
    {
        _isSqlite = settings.Provider == SqlSettings.Sqlite;
        ConnectionString = _isSqlite ? ForSqlite(settings.ConnectionString) : ForServer(settings.ConnectionString);
    }

    /// <summary>Orleans' name for the provider. For SQLite, it differs from the package that Orleans loads.</summary>
    public string Invariant => _isSqlite ? "System.Data.SQLite" : "Npgsql";

    /// <summary>May contain a password: never log it.</summary>
    public string ConnectionString { get; }

    /// <summary>The path of the SQLite file; null for a database server.</summary>
    public string? FilePath => _isSqlite ? new SqliteConnectionStringBuilder(ConnectionString).DataSource : null;

    public string Script => ReadScript(_isSqlite ? "sqlite.sql" : "postgresql.sql");

    /// <summary>Returns <see cref="FilePath"/>, but creates no directory.</summary>
    public static string? FileOf(SqlSettings settings) => settings.Provider == SqlSettings.Sqlite
        ? Path.GetFullPath(new SqliteConnectionStringBuilder(settings.ConnectionString).DataSource)
        : null;

    /// <summary>Returns null for a database server.</summary>
    public SqliteReserve? CreateReserve(ILogger log) => FilePath is { } file ? new(file, log) : null;

    /// <summary>The connection is not pooled, so that each try of a start resolves the host's name again.</summary>
    public DbConnection CreateConnection() => _isSqlite
        ? new SqliteConnection(ConnectionString)
        : new NpgsqlConnection(new NpgsqlConnectionStringBuilder(ConnectionString) { Pooling = false }.ToString());

    /// <summary>For frequent reads. The connection shares its pool with Orleans.</summary>
    public DbConnection CreatePooledConnection() =>
        _isSqlite ? new SqliteConnection(ConnectionString) : new NpgsqlConnection(ConnectionString);

    /// <summary>Opens a connection.</summary>
    /// <exception cref="DbException">The database does not respond, or refuses. If one of several hosts refuses, the
    /// exception is that host's, because Npgsql's own does not name the cause.</exception>
    public static async Task OpenAsync(DbConnection connection, CancellationToken cancellation)
    {
        // Opening removes the password from this property.
        var given = connection.ConnectionString;
        try
        {
            await connection.OpenAsync(cancellation);
        }
        catch (NpgsqlException error) when (UsesPassfile(given) && PasswordErrorOf(error) is { } refusal)
        {
            // Another program renews the file, and may not have run yet. A starting node retries after this SQLSTATE.
            throw new PostgresException(
                $"The Passfile has no valid password: {refusal.Message}",
                severity: "FATAL",
                invariantSeverity: "FATAL",
                PostgresErrorCodes.SqlServerRejectedEstablishmentOfSqlConnection);
        }
        catch (NpgsqlException error) when (IsOfAllHosts(error) && IsMisconfigured(error))
        {
            ExceptionDispatchInfo.Throw(SqlErrors.Causes(error).First(IsRefusal));
        }
    }

    /// <summary>Begins a transaction that excludes all other transactions that change the schema.</summary>
    public static async Task<DbTransaction> BeginExclusiveAsync(DbConnection connection, CancellationToken cancellation)
    {
        if (connection is SqliteConnection sqlite)
        {
            // With WAL, readers never wait for a writer. The mode is persistent, and cannot be set in a transaction.
            await SqlSchema.ExecuteAsync(connection, null, "PRAGMA journal_mode = WAL", cancellation);
            return sqlite.BeginTransaction(deferred: false);
        }

        var transaction = await connection.BeginTransactionAsync(cancellation);
        await SqlSchema.ExecuteAsync(
            connection, transaction, $"SELECT pg_advisory_xact_lock({SqlSchema.LockKey})", cancellation);
        return transaction;
    }

    /// <summary>Returns whether an error is transient: the database is unreachable, busy, or read-only during a
    /// failover. <see cref="IsMisconfigured"/> takes precedence.</summary>
    public static bool IsAway(Exception error) => SqlErrors.Causes(error).Any(cause => cause switch
    {
        PostgresException postgres => postgres.IsTransient || postgres.SqlState[..2] is "08" or "53" or "57"
            || postgres.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction,
        NpgsqlException npgsql => npgsql.IsTransient || IsOfAllHosts(npgsql),
        SqliteException sqlite => sqlite.SqliteErrorCode is SqliteBusy or SqliteLocked,
        _ => false,
    });

    /// <summary>Returns whether the connection string causes an error: a wrong user, password, database, schema or
    /// file, missing permissions, or a missing option that the server requires, such as a password or TLS.</summary>
    public static bool IsMisconfigured(Exception error) => SqlErrors.Causes(error).Any(IsRefusal);

    /// <summary>Returns whether a statement failed because a table or column does not exist.</summary>
    public static bool IsSchemaMissing(DbException error) => error
        is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.UndefinedColumn }
        or SqliteException { SqliteErrorCode: SqliteBadStatement };

    private static bool IsRefusal(Exception cause) => cause switch
    {
        PostgresException { SqlState: PostgresErrorCodes.ProtocolViolation } pooler =>
            PoolerRefusals.Any(text => pooler.MessageText.Contains(text, StringComparison.Ordinal)),
        PostgresException postgres => postgres.SqlState[..2] is "28" or "3D" or "3F"
            || postgres.SqlState == PostgresErrorCodes.InsufficientPrivilege,
        NpgsqlException npgsql => !npgsql.IsTransient && !IsOfAllHosts(npgsql),
        SqliteException sqlite => sqlite.SqliteErrorCode is SqliteCannotOpen or SqliteNoDatabase or SqliteReadOnly,
        _ => false,
    };

    private static bool UsesPassfile(string connectionString) =>
        new NpgsqlConnectionStringBuilder(connectionString) is { Passfile: not null, Password: null };

    /// <summary>PgBouncer, PAM and Npgsql itself have no separate code for a wrong or missing password.</summary>
    private static Exception? PasswordErrorOf(Exception error) => SqlErrors.Causes(error).FirstOrDefault(cause =>
        cause is PostgresException { SqlState: PostgresErrorCodes.InvalidPassword }
        || cause.Message.Contains("authentication failed", StringComparison.Ordinal)
        || cause.Message.StartsWith("No password has been provided", StringComparison.Ordinal));

    /// <summary>Npgsql calls the failure of all listed hosts permanent, whatever the errors of the hosts are.</summary>
    private static bool IsOfAllHosts(NpgsqlException error) => error.InnerException is AggregateException
        || error.Message.StartsWith(NoSuitableHost, StringComparison.Ordinal);

    // Nodes write. By default, Npgsql takes the first of several hosts that responds, even a standby.
    private static string ForServer(string given)
    {
        var builder = PostgresTls.Read(given);
        var hasSeveralHosts = builder.Host?.Contains(',', StringComparison.Ordinal) == true;
        if (hasSeveralHosts)
        {
            builder.TargetSessionAttributes ??= "primary";
        }

        // Npgsql tries Kerberos first. Without its library, the runtime then prints an error at each start.
        if (OperatingSystem.IsLinux() && builder.GssEncryptionMode == GssEncryptionMode.Prefer
            && !NativeLibrary.TryLoad("libgssapi_krb5.so.2", out _))
        {
            builder.GssEncryptionMode = GssEncryptionMode.Disable;
        }

        return builder.ToString();
    }

    // No pooling: a pooled connection keeps the write lock forever if a statement fails between BEGIN and COMMIT.
    private static string ForSqlite(string given)
    {
        var builder = new SqliteConnectionStringBuilder(given) { Pooling = false, DefaultTimeout = BusySeconds };
        builder.DataSource = Path.GetFullPath(builder.DataSource);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(builder.DataSource)!);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new BadSettingsException(
                $"{SqlSettings.Section}:{nameof(SqlSettings.ConnectionString)}: no directory for its file: "
                + error.Message);
        }

        return builder.ToString();
    }

    private static string ReadScript(string name)
    {
        using var stream = typeof(SqlDatabase).Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
