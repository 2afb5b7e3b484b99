using System.Text.Json;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Plans;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>The part of a local node's start that prepares its plan. Each test has a directory of version 0.5.
/// </summary>
public sealed class PlanStartTests : IDisposable
{
    private const string LaterMark = "\"Batch\":999999";
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-plan-").FullName;
    private readonly SiloSettings _settings = new() { Use = NodeUse.Alone };
    private readonly string _directory;

    public PlanStartTests()
    {
        _directory = Path.Combine(UnpackedDirectory.Create("75a6e5d0-application.tar.gz", _root), "jobs");
        _settings.Node.DataDirectory = Path.Combine(_directory, "node1", "data");
    }

    private string SqlFile => Path.Combine(_directory, "cluster.db");

    private string PlanFile => Path.Combine(_directory, "cluster.plan");

    private string CopyFile => Path.Combine(_settings.Node.DataDirectory, "cluster");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task The_plan_and_the_keys_of_the_SQLite_file_are_stored_before_it_is_deleted()
    {
        var rows = (await CreateCluster().TryReadAsync(Token))!;
        var replaced = Convert.ToBase64String(new byte[32]);
        await WriteRowsAsync(new SqlRepair { Secrets = new Dictionary<string, string> { ["routes-id"] = replaced } });

        await StartAsync();

        var stored = PlanRecord.Read(_directory)!;
        Assert.Equal(Describe(rows.Identity, rows.Plan), Describe(stored.Identity, stored.Plan));
        Assert.Equal([replaced, rows.Secrets["routes"]], stored.RouteKeys);
        Assert.Empty(Directory.GetFiles(_directory, "cluster.db*"));
    }

    [Fact]
    public async Task A_conversion_that_cannot_write_the_plan_keeps_the_SQLite_file()
    {
        var rows = (await CreateCluster().TryReadAsync(Token))!;
        var obstacle = Directory.CreateDirectory(PlanFile + ".new");

        Assert.NotNull(await Record.ExceptionAsync(StartAsync));
        obstacle.Delete();

        Assert.Equal(Describe(rows.Identity, rows.Plan), await StartAsync());
    }

    [Theory]
    [InlineData("cluster.db")]
    [InlineData("cluster.db-wal")]
    public async Task A_conversion_that_was_interrupted_during_the_deletion_is_finished(string left)
    {
        var bytes = await File.ReadAllBytesAsync(SqlFile, Token);
        await StartAsync();
        var converted = await File.ReadAllBytesAsync(PlanFile, Token);

        await File.WriteAllBytesAsync(Path.Combine(_directory, left), bytes, Token);
        await StartAsync();

        Assert.Equal(converted, await File.ReadAllBytesAsync(PlanFile, Token));
        Assert.Empty(Directory.GetFiles(_directory, "cluster.db*"));
    }

    [Fact]
    public async Task A_node_of_tm_leaves_the_SQLite_file_to_the_application()
    {
        _settings.Use = NodeUse.Inspection;

        var started = await StartAsync();

        var rows = (await CreateCluster().TryReadAsync(Token))!;
        Assert.Equal(Describe(rows.Identity, rows.Plan), started);
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("empty")]
    [InlineData("half")]
    [InlineData("zeros")]
    [InlineData("noise")]
    public async Task A_damaged_SQLite_file_is_kept_and_the_plan_comes_from_the_disk(string damage)
    {
        FileDamage.Apply(SqlFile, damage);

        Assert.Equal(DescribeDisk(), await StartAsync());
        Assert.Equal(damage != "missing", File.Exists(SqlFile + ".damaged"));
    }

    [Theory]
    [InlineData("-wal")]
    [InlineData("-shm")]
    [InlineData(".new")]
    public async Task Noise_beside_the_SQLite_file_changes_nothing(string suffix)
    {
        var rows = (await CreateCluster().TryReadAsync(Token))!;

        FileDamage.Apply(SqlFile + suffix, "noise", new byte[50_000]);

        Assert.Equal(Describe(rows.Identity, rows.Plan), await StartAsync());
        Assert.Empty(Directory.GetFiles(_directory, "cluster.db*"));
    }

    [Fact]
    [Extended]
    public async Task A_locked_SQLite_file_does_not_prevent_the_start()
    {
        Suite.Require(!OperatingSystem.IsWindows(), "Windows renames no open file.");
        await using var stranger = new SqliteConnection($"Data Source={SqlFile};Pooling=false");
        await stranger.OpenAsync(Token);
        await using var exclusive = new SqliteCommand("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE", stranger);
        await exclusive.ExecuteNonQueryAsync(Token);

        Assert.Equal(DescribeDisk(), await StartAsync());
        Assert.True(File.Exists(SqlFile));
    }

    [Fact]
    public async Task An_SQLite_file_that_cannot_be_opened_is_converted_later()
    {
        await WriteLaterMarkAsync();
        var rows = (await CreateCluster().TryReadAsync(Token))!;
        var obstacle = Directory.CreateDirectory(SqlFile + "-wal");

        Assert.Equal(DescribeDisk(), await StartAsync());
        obstacle.Delete();

        Assert.Contains(LaterMark, await StartAsync());
        Assert.Equal(rows.Secrets["routes"], PlanRecord.Read(_directory)!.RouteKeys[^1]);
        Assert.Empty(Directory.GetFiles(_directory, "cluster.db*"));
    }

    [Fact, Extended]
    public async Task A_plan_that_a_killed_node_has_left_in_the_log_of_SQLite_is_converted()
    {
        Suite.Require(!OperatingSystem.IsWindows(), "The test reads open files.");
        byte[] main, wal;

        // SQLite moves its log into the main file when the last connection closes.
        await using (var node = new SqliteConnection($"Data Source={SqlFile};Pooling=false"))
        {
            await node.OpenAsync(Token);
            await using var read = new SqliteCommand("SELECT count(*) FROM OrleansStorage", node);
            await read.ExecuteScalarAsync(Token);
            await WriteLaterMarkAsync();
            main = await File.ReadAllBytesAsync(SqlFile, Token);
            wal = await File.ReadAllBytesAsync(SqlFile + "-wal", Token);
        }

        await File.WriteAllBytesAsync(SqlFile, main, Token);
        await File.WriteAllBytesAsync(SqlFile + "-wal", wal, Token);

        Assert.Equal(-1, main.AsSpan().IndexOf("\"Batch\":999999"u8));
        Assert.Contains(LaterMark, await StartAsync());
    }

    [Fact]
    public async Task An_older_SQLite_file_does_not_lower_the_mark_of_the_log()
    {
        var older = await File.ReadAllBytesAsync(SqlFile, Token);
        await WriteLaterMarkAsync();
        await StartAsync();

        await File.WriteAllBytesAsync(SqlFile, older, Token);

        Assert.Contains(LaterMark, await StartAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_silo_takes_the_plan_and_the_default_key_of_a_local_node(bool isCopyLost)
    {
        await WriteLaterMarkAsync();
        var local = await StartAsync();
        if (isCopyLost)
        {
            File.Delete(CopyFile);
        }

        _settings.Sql.ConnectionString = $"Data Source={SqlFile}";
        _settings.Sql.Rebuild = true;
        await new SqlStart(_settings, new SqlDatabase(_settings.Sql), NullLogger.Instance, TimeProvider.System)
            .PrepareAsync(static _ => { }, Token);

        var rows = (await CreateCluster().TryReadAsync(Token))!;
        Assert.Equal(local, Describe(rows.Identity, rows.Plan));
        Assert.Equal(PlanRecord.Read(_directory)!.RouteKeys[^1], rows.Secrets["routes"]);
    }

    [Fact]
    public async Task A_silo_rebuilds_the_SQLite_file_only_after_a_local_node()
    {
        File.Delete(SqlFile);
        Assert.False(Rebuilds());

        await StartAsync();
        Assert.True(Rebuilds());

        await File.WriteAllTextAsync(SqlFile, "", Token);
        Assert.False(Rebuilds());

        bool Rebuilds() => TimeMachine.Local.NodeFolder.SiloSettingsOf(_directory).ContainsKey("Sql:Rebuild");
    }

    [Fact]
    public async Task The_refusal_of_a_directory_that_was_never_converted_names_the_SQLite_file()
    {
        File.Delete(CopyFile);
        FileDamage.Apply(SqlFile, "noise");

        var refusal = await Assert.ThrowsAsync<SqlMismatchException>(StartAsync);

        Assert.Contains(SqlFile, refusal.Message);
        Assert.Contains("not a database", refusal.Message);
        Assert.DoesNotContain("cluster.plan", refusal.Message);
    }

    [Fact]
    [Extended]
    public async Task No_flipped_bit_in_the_SQLite_file_changes_the_plan()
    {
        var intact = await File.ReadAllBytesAsync(SqlFile, Token);
        var before = await StartAsync();
        var used = Enumerable.Range(0, intact.Length).Where(at => intact[at] != 0).ToArray();
        var random = new Random(1);

        // A flip in a digit leaves a valid plan.
        var digit = "\"Batch\":".Length;
        int[] digits = [intact.AsSpan().IndexOf("\"Batch\":"u8), intact.AsSpan().LastIndexOf("\"Batch\":"u8)];
        var flips = random.GetItems(used, 200).Select(at => (At: at, Bit: random.Next(8)))
            .Concat(digits.Select(at => (At: at + digit, Bit: 0)));
        foreach (var (at, bit) in flips)
        {
            var flipped = (byte[])intact.Clone();
            flipped[at] ^= (byte)(1 << bit);
            await File.WriteAllBytesAsync(SqlFile, flipped, Token);
            File.Delete(PlanFile);

            Assert.Contains(await StartAsync(), new[] { before, DescribeDisk() });
        }
    }

    [Theory]
    [MemberData(nameof(SmallFileTests.Damages), MemberType = typeof(SmallFileTests))]
    public async Task A_damaged_plan_is_written_again_from_the_disk(string damage)
    {
        await StartAsync();
        FileDamage.Apply(PlanFile, damage);

        Assert.Equal(DescribeDisk(), await StartAsync());
        Assert.NotNull(PlanRecord.Read(_directory));
    }

    [Fact]
    public async Task The_plan_of_another_node_is_replaced_but_its_keys_stay()
    {
        await StartAsync();
        var stored = PlanRecord.Read(_directory)!;
        (stored with { Identity = "other", Plan = stored.Plan! with { Revision = 99 } }).Write(_directory);

        Assert.Equal(DescribeDisk(), await StartAsync());
        Assert.Equal(stored.RouteKeys, PlanRecord.Read(_directory)!.RouteKeys);
    }

    [Fact]
    public async Task The_plan_still_reveals_a_disk_that_was_put_back_from_an_older_copy()
    {
        await WriteLaterMarkAsync();

        Assert.Contains(LaterMark, await StartAsync());
        Assert.Contains(LaterMark, await StartAsync());
    }

    [Fact]
    public async Task The_plan_replaces_a_lost_copy_and_the_loss_of_both_changes_nothing()
    {
        var before = await StartAsync();
        File.Delete(CopyFile);
        Assert.Equal(before, await StartAsync());

        await File.WriteAllTextAsync(PlanFile, "damaged", Token);
        var refusal = await Assert.ThrowsAsync<SqlMismatchException>(StartAsync);

        Assert.Contains("restore a backup", refusal.Message);
        Assert.Equal("damaged", await File.ReadAllTextAsync(PlanFile, Token));
    }

    private static string Describe(string? identity, ClusterPlan? plan) => identity + JsonSerializer.Serialize(plan);

    private SqlCluster CreateCluster() => new(
        new SqlDatabase(new SqlSettings { ConnectionString = $"Data Source={SqlFile}" }),
        _settings.Cluster.Id,
        TimeProvider.System);

    private async Task WriteRowsAsync(SqlRepair rows) =>
        Assert.NotNull(await CreateCluster().TryRepairAsync(_ => rows, Token));

    private async Task WriteLaterMarkAsync()
    {
        var plan = (await CreateCluster().TryReadAsync(Token))!.Plan!;
        await WriteRowsAsync(new SqlRepair { Plan = plan with { Nodes = [plan.Nodes[0] with { Batch = 999_999 }] } });
    }

    /// <summary>The plan on the disk has an earlier mark of the log than that in the file.</summary>
    private string DescribeDisk()
    {
        var copy = ClusterCopy.Read(_settings.Node.DataDirectory)!;
        return Describe(copy.Identity, copy.Plan);
    }

    /// <returns>The cluster's identity and plan.</returns>
    private async Task<string> StartAsync()
    {
        var started = await new PlanStart(_settings, NullLogger.Instance).PrepareAsync(Token);
        return Describe(started.Identity, started.Plan);
    }
}
