namespace TimeMachine.Silo.Tests.Sql;

/// <summary>The tests that share one PostgreSQL server. Each creates a database in it.</summary>
[CollectionDefinition(nameof(SharedPostgres))]
public sealed class SharedPostgres : ICollectionFixture<PostgresServer>;
