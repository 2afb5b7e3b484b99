using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>The part of a local node's start that prepares its SQLite file.</summary>
public sealed class LocalSqlFileTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-sql-").FullName;
    private readonly SiloSettings _settings = new() { Use = NodeUse.Alone };
    private readonly string _file;

    public LocalSqlFileTests()
    {
        var directory = UnpackedDirectory.Create(UnpackedDirectory.OfVersion040, _root);
        _file = Path.Combine(directory, "cluster.db");
        _settings.Sql.ConnectionString = $"Data Source={_file}";
        _settings.Encryption.KeyFile = Path.Combine(directory, "encryption.key");
        _settings.Node.Name = "node1";
        _settings.Node.DataDirectory = Path.Combine(directory, "node1", "data");
    }

    private string CopyFile => Path.Combine(_settings.Node.DataDirectory, "cluster");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("", "missing")]
    [InlineData("", "empty")]
    [InlineData("", "half")]
    [InlineData("", "zeros")]
    [InlineData("", "noise")]
    [InlineData("-wal", "noise")]
    [InlineData("-shm", "noise")]
    [InlineData(".new", "noise")]
    public async Task A_damaged_file_is_rebuilt_from_the_disk(string suffix, string damage)
    {
        var before = await StartAsync();
        var bytes = await File.ReadAllBytesAsync(_file, Token);

        FileDamage.Apply(_file + suffix, damage, bytes);

        Assert.Equal(suffix == "" ? DescribeDisk() : before, await StartAsync());
        Assert.Equal(suffix == "" && damage != "missing", File.Exists(_file + ".damaged"));
    }

    [Fact]
    [Extended]
    public async Task No_flipped_bit_changes_the_plan()
    {
        var before = await StartAsync();
        var intact = await File.ReadAllBytesAsync(_file, Token);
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
            await File.WriteAllBytesAsync(_file, flipped, Token);

            Assert.Contains(await StartAsync(), new[] { before, DescribeDisk() });
        }
    }

    [Fact]
    public async Task The_file_still_reveals_a_disk_that_was_put_back_from_an_older_copy()
    {
        await StartAsync();
        var copy = ClusterCopy.Read(_settings.Node.DataDirectory)!;
        var later = copy.Plan with { Nodes = [copy.Plan.Nodes[0] with { Batch = 999_999 }] };
        await CreateCluster().TryRepairAsync(_ => new SqlRepair { Plan = later }, Token);

        Assert.Contains("\"Batch\":999999", await StartAsync());
    }

    [Fact]
    public async Task The_file_replaces_a_lost_copy_and_the_loss_of_both_changes_nothing()
    {
        var before = await StartAsync();
        File.Delete(CopyFile);
        Assert.Equal(before, await StartAsync());

        await File.WriteAllTextAsync(_file, "damaged", Token);
        var refusal = await Assert.ThrowsAsync<SqlMismatchException>(StartAsync);

        Assert.Contains("restore a backup", refusal.Message);
        Assert.Equal("damaged", await File.ReadAllTextAsync(_file, Token));
    }

    private SqlCluster CreateCluster() =>
        new(new SqlDatabase(_settings.Sql), _settings.Cluster.Id, TimeProvider.System);

    /// <summary>The plan on the disk has an earlier mark of the log than that in the file.</summary>
    private string DescribeDisk()
    {
        var copy = ClusterCopy.Read(_settings.Node.DataDirectory)!;
        return copy.Identity + JsonSerializer.Serialize(copy.Plan);
    }

    /// <returns>The cluster's identity and plan.</returns>
    private async Task<string> StartAsync()
    {
        var start = new SqlStart(_settings, new SqlDatabase(_settings.Sql), NullLogger.Instance, TimeProvider.System);
        await start.PrepareAsync(static reason => Assert.Fail(reason), Token);
        var content = await CreateCluster().TryReadAsync(Token);
        Assert.Empty(content!.Members);
        return content.Identity + JsonSerializer.Serialize(content.Plan);
    }
}
