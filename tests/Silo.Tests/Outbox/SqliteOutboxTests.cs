using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>The same tests on SQLite, with the collation NOCASE.</summary>
[Extended]
public sealed class SqliteOutboxTests(PostgresServer server, SqliteFiles files)
    : OutboxTests(server), IClassFixture<SqliteFiles>
{
    protected override Task<string> CreateDatabaseAsync() => Task.FromResult(files.CreateConnectionString());
}
