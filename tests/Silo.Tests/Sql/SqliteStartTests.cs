namespace TimeMachine.Silo.Tests.Sql;

public sealed class SqliteStartTests : IDisposable
{
    private readonly SqliteFile _file = new();

    private SqlClient Client => new(_file.Database);

    public void Dispose() => _file.Dispose();

    [Theory]
    [ClassData(typeof(ForeignSchemas))]
    [InlineData("CREATE TABLE orders (id integer)", "orders")]
    public async Task No_byte_of_the_file_of_another_application_is_changed(string schema, string name)
    {
        await Client.ReadAsync(schema);
        var path = _file.Database.FilePath!;
        var before = await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken);

        await StartAssert.EndsWithStatus2Async(_file.Database, name);

        Assert.Equal(before, await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken));
        Assert.Equal([path], Directory.GetFiles(Path.GetDirectoryName(path)!));
    }

    [Fact]
    public async Task Our_version_table_does_not_make_the_storage_of_another_Orleans_application_ours()
    {
        await _file.Database.EnsureSchemaAsync(TestContext.Current.CancellationToken);
        await Client.ReadAsync("ALTER TABLE OrleansStorage ADD GrainIdHash integer");

        await StartAssert.EndsWithStatus2Async(_file.Database, "another application");
    }

    [Fact]
    public async Task Our_database_stays_ours_when_a_tool_adds_a_table()
    {
        await _file.Database.EnsureSchemaAsync(TestContext.Current.CancellationToken);
        await Client.ReadAsync("CREATE TABLE replication_state (id integer); UPDATE TimeMachineSchema SET Version = 0");

        await _file.Database.EnsureSchemaAsync(TestContext.Current.CancellationToken);

        Assert.NotEqual(["0"], await Client.ReadAsync("SELECT Version FROM TimeMachineSchema"));
    }
}
