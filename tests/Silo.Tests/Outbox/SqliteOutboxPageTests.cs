using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>The same tests on SQLite.</summary>
[Extended]
public sealed class SqliteOutboxPageTests(PostgresServer server, SqliteFiles files)
    : OutboxPageTests(server), IClassFixture<SqliteFiles>
{
    protected override Task<string> CreateDatabaseAsync() => Task.FromResult(files.CreateConnectionString());
}
