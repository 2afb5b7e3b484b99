using Npgsql;
using TimeMachine.Silo.Sql;
using TimeMachine.Silo.Tests.Hosting;
using TimeMachine.Silo.Tests.Releases;

namespace TimeMachine.Silo.Tests.Sql;

[Collection(nameof(SharedPostgres))]
[Extended]
public sealed class PostgreSqlStartTests(PostgresServer server) : IAsyncLifetime
{
    private const string ListObjects =
        "SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace ORDER BY relname";

    private const string Publish = "CREATE PUBLICATION everything FOR ALL TABLES";

    private SqlDatabase _database = null!;

    private SqlClient Client => new(_database);

    private string Host => $"127.0.0.1:{server.Port}";

    private string Name => new NpgsqlConnectionStringBuilder(_database.ConnectionString).Database!;

    public async ValueTask InitializeAsync() => _database = await server.CreateDatabaseAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task The_statements_of_another_Orleans_application_are_kept()
    {
        await Client.ReadAsync(ForeignSchemas.Orleans);

        await StartAssert.EndsWithStatus2Async(_database, "another application");

        Assert.Equal(["theirs"], await Client.ReadAsync("SELECT QueryText FROM OrleansQuery"));
    }

    [Theory]
    [ClassData(typeof(ForeignSchemas))]
    [InlineData("CREATE SEQUENCE OrleansStorage", "orleansstorage")]
    [InlineData("CREATE TYPE OrleansStorage AS ENUM ('theirs')", "orleansstorage")]
    public async Task A_database_in_which_one_of_our_names_is_taken_is_not_changed(string schema, string name)
    {
        await Client.ReadAsync(schema);
        var before = await Client.ReadAsync(ListObjects);

        await StartAssert.EndsWithStatus2Async(_database, name);

        Assert.Equal(before, await Client.ReadAsync(ListObjects));
    }

    [Fact]
    public async Task A_schema_of_our_own_may_be_beside_that_of_another_application()
    {
        await Client.ReadAsync(ForeignSchemas.Orleans + "; CREATE SCHEMA ours; CREATE TABLE ours.notes (id integer)");
        var ours = PostgresServer.At(Host, $"Database={Name};Search Path=ours");

        await ours.EnsureSchemaAsync(TestContext.Current.CancellationToken);
        await ours.EnsureSchemaAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["theirs"], await Client.ReadAsync("SELECT QueryText FROM OrleansQuery"));
        Assert.Equal(["14"], await Client.ReadAsync("SELECT count(*) FROM ours.OrleansQuery"));
    }

    [Fact]
    public Task A_schema_that_does_not_exist_is_a_wrong_setting() =>
        StartAssert.EndsWithStatus2Async(PostgresServer.At(Host, $"Database={Name};Search Path=none"), "no schema");

    [Fact]
    public Task A_refused_user_is_a_wrong_setting_even_if_another_host_is_down() => StartAssert.EndsWithStatus2Async(
        PostgresServer.At($"127.0.0.1:{server.Port + 2},{Host}", "Username=stranger"), "stranger");

    [Theory]
    [InlineData("scram-sha-256")]
    [InlineData("md5")]
    public async Task A_wrong_password_or_database_is_a_wrong_setting_through_PgBouncer_too(string authentication)
    {
        using var pool = new PgBouncer(server);
        await pool.StartAsync(Name, authentication);

        await StartAssert.EndsWithStatus2Async(pool.With("Password=wrong"), "authentication failed");
        await StartAssert.EndsWithStatus2Async(pool.With("Password=right;Database=none"), "no such database");
        await pool.With("Password=right").EnsureSchemaAsync(TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData("*:*:*:tm:expired")]
    [InlineData("")]
    public async Task A_start_waits_until_its_password_file_is_renewed(string stale)
    {
        var token = TestContext.Current.CancellationToken;
        using var pool = new PgBouncer(server);
        await pool.StartAsync(Name, "scram-sha-256");
        var file = Path.Combine(server.DataDirectory, "passwords");
        var database = pool.With($"Passfile={file}");
        await File.WriteAllTextAsync(file, stale, token);

        var error = await Assert.ThrowsAnyAsync<Exception>(() => database.EnsureSchemaAsync(token));

        Assert.False(SqlDatabase.IsMisconfigured(error), error.Message);
        Assert.True(SqlDatabase.IsAway(error), error.Message);

        await File.WriteAllTextAsync(file, "*:*:*:tm:right", token);
        await database.EnsureSchemaAsync(token);
        await StartAssert.EndsWithStatus2Async(pool.With($"Passfile={file};Password=wrong"), "authentication failed");
    }

    [Fact]
    public async Task Nodes_behind_PgBouncer_form_a_cluster_in_a_published_schema_and_repair_it()
    {
        await Client.ReadAsync($"CREATE SCHEMA ours; ALTER ROLE tm IN DATABASE {Name} SET search_path = ours");
        await Client.ReadAsync(Publish);
        using var pool = new PgBouncer(server);
        await pool.StartAsync(Name, "scram-sha-256");
        var pooled = pool.With("Password=right").ConnectionString;
        await using var cluster = new ThreeNodes();

        await cluster.StartAsync(_ => ["--Sql:Provider=postgresql", $"--Sql:ConnectionString={pooled}"]);

        await cluster.AssertStoresJobAsync(cluster.Nodes[0].Url);
        await cluster.WaitForAllAsync("/cluster/health", "green");

        await Client.ReadAsync("DELETE FROM ours.OrleansQuery");
        var poll = new Poll();
        while (await Client.ReadAsync("SELECT QueryKey FROM ours.OrleansQuery") is [])
        {
            await poll.PauseAsync("No node has written the statements again.");
        }
    }

    [Fact]
    public async Task Each_table_has_the_primary_key_that_change_capture_needs()
    {
        await Client.ReadAsync(Publish);

        await _database.EnsureSchemaAsync(TestContext.Current.CancellationToken);

        Assert.Equal(Enumerable.Repeat("True", 6), await Client.ReadAsync("""
            SELECT EXISTS (SELECT 1 FROM pg_index WHERE indrelid = CAST(tablename AS text)::regclass AND indisprimary)
            FROM pg_publication_tables
            """));
    }

    [Theory]
    [MemberData(nameof(StoredDataTests.Releases), MemberType = typeof(StoredDataTests))]
    public async Task The_published_database_of_a_release_gets_its_statements_again(string release)
    {
        var token = TestContext.Current.CancellationToken;
        await using var recorded = new RecordedCluster(release, "postgresql");
        await Client.ReadAsync(await File.ReadAllTextAsync(recorded.PathOf("cluster.sql"), token));
        await Client.ReadAsync($"{Publish}; DELETE FROM OrleansQuery");

        await _database.EnsureSchemaAsync(token);

        Assert.Equal(["14"], await Client.ReadAsync("SELECT count(*) FROM OrleansQuery"));
        Assert.Equal(["1"], await Client.ReadAsync("SELECT Version FROM TimeMachineSchema"));
    }
}
