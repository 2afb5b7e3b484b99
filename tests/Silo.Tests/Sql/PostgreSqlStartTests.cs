using Npgsql;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Tests.Sql;

[Collection(nameof(SharedPostgres))]
public sealed class PostgreSqlStartTests(PostgresServer server) : IAsyncLifetime
{
    private const string ListObjects =
        "SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace ORDER BY relname";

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
        Assert.SkipWhen(ServerPrograms.Find("pgbouncer") is null, "PgBouncer is not installed.");
        var settings = Path.Combine(server.DataDirectory, "pool.ini");
        var users = Path.Combine(server.DataDirectory, "pool.users");
        await File.WriteAllTextAsync(users, "\"tm\" \"right\"\n", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(settings, $"""
            [databases]
            pooled = host=127.0.0.1 port={server.Port} dbname={Name}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {server.SparePort}
            unix_socket_dir =
            pool_mode = transaction
            auth_type = {authentication}
            auth_file = {users}
            """, TestContext.Current.CancellationToken);
        using var pool = ServerPrograms.Start("pgbouncer", settings);
        await pool.WaitForOutputAsync("process up");

        await StartAssert.EndsWithStatus2Async(Pooled("Password=wrong"), "authentication failed");
        await StartAssert.EndsWithStatus2Async(Pooled("Password=right;Database=none"), "no such database");
        await Pooled("Password=right").EnsureSchemaAsync(TestContext.Current.CancellationToken);
        pool.Kill();
        await pool.StatusAsync();

        SqlDatabase Pooled(string more) =>
            PostgresServer.At($"127.0.0.1:{server.SparePort}", $"Database=pooled;Pooling=false;{more}");
    }
}
