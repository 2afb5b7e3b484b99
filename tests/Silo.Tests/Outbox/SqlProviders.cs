using Microsoft.EntityFrameworkCore;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>Lets a test run on PostgreSQL, SQLite or SQL Server. Its connection string selects the provider.</summary>
internal static class SqlProviders
{
    /// <summary>Uses SQL Server if the variable OUTBOX_SQL_SERVER has a connection string that begins with
    /// <c>Server=</c>. The test's <c>EnsureCreatedAsync</c> then creates the database.</summary>
    public static Task<string> CreateDatabaseAsync(PostgresServer server) =>
        Environment.GetEnvironmentVariable("OUTBOX_SQL_SERVER") is { Length: > 0 } sqlServer
            ? Task.FromResult($"{sqlServer};Database=test{Guid.CreateVersion7():N}")
            : server.CreateConnectionStringAsync();

    public static DbContextOptionsBuilder UseAny(
        this DbContextOptionsBuilder options, string database, bool retries = false) => database.Split('=')[0] switch
        {
            "Data Source" => options.UseSqlite(database),
            "Server" => options.UseSqlServer(database, sql => _ = retries ? sql.EnableRetryOnFailure() : sql),
            _ => options.UseNpgsql(database, npgsql => _ = retries ? npgsql.EnableRetryOnFailure() : npgsql),
        };
}
