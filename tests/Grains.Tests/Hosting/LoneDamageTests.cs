using TimeMachine.Core.Node;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>A node with the only copy repairs what it can derive, and stops only a vnode that has lost rows.</summary>
public sealed class LoneDamageTests : IDisposable
{
    private const int JobCount = 300;
    private const int PageBytes = 4_096;
    private const long DayMs = 86_400_000;
    private static readonly GroupId First = new(1);
    private static readonly GroupId Second = new(2);
    private readonly FaultyFileSystem _disk = new(RealFileSystem.EndingTheProcess());
    private readonly MachineCluster _cluster = new()
    {
        Checkpoints = new() { EntriesMax = 10_000, AgeMsMax = 500 },
        JobStore = new() { SparseStep = 1 },
    };

    public LoneDamageTests()
    {
        _cluster.Disks[1] = _disk;
        _cluster.Start(1, forms: true).Core.Engine.TryFollow(FeatureLevel.Newest);
        _cluster.PutRoute();
        for (var job = 0; job < JobCount; job++)
        {
            _cluster.Create(job % 2, IdOf(job), DayMs);
        }

        _cluster.RunUntil(() => MachineCluster.Groups.All(group =>
            _cluster[1].Loop.CheckpointOf(group) == _cluster[1].Core.Find(group)!.Point.Index));

        // The log could otherwise rebuild each store, which would hide its damage.
        _cluster.Log = _cluster.Log with { RetainMs = 1 };
        _cluster.Checkpoints = new() { EntriesMax = 10_000, AgeMsMax = DayMs };
        while (_cluster[1].Core.Engine.Log.FirstKept(First).Value <= 1)
        {
            Restart();
            _cluster.Create(2, $"{_cluster.NextRequestId()}", DayMs, metaBytes: 50_000);
        }
    }

    [Theory]
    [InlineData("*.index.z")]
    [InlineData("*.keys")]
    public void A_damaged_index_or_filter_costs_nothing(string pattern)
    {
        Restart(() => RowDamage.Flip(FileOf(First, pattern), offset: pattern == "*.keys" ? 40 : PageBytes + 40));

        ShouldHaveAllJobs();
        ShouldBeIntactOnDisk();
    }

    [Theory]
    [InlineData("*.index.z")]
    [InlineData("manifest")]
    public void A_scrub_writes_a_damaged_index_or_manifest_again(string pattern)
    {
        _cluster.Scrub = new ScrubOptions { PeriodMs = 300 };
        Restart();

        RowDamage.Flip(FileOf(First, pattern), offset: 40);
        var count = _cluster[1].Loop.Passes.ScrubCount;
        _cluster.RunUntil(() => _cluster[1].Loop.Passes.ScrubCount >= count + 2);

        Assert.Empty(_cluster[1].Loop.Stopped);
        ShouldBeIntactOnDisk();
    }

    [Fact]
    public void Garbage_after_every_file_costs_nothing()
    {
        var garbage = new byte[5_000];
        new Random(1).NextBytes(garbage);

        Restart(() => Directory.GetFiles(Path.GetDirectoryName(_cluster.DataOf(1))!, "*", SearchOption.AllDirectories)
            .ToList().ForEach(path => File.AppendAllBytes(path, garbage)));

        ShouldHaveAllJobs();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_damaged_or_missing_identity_is_written_again(bool isMissing)
    {
        var tag = _cluster[1].Loop.Identity.Tag;
        var path = Path.Combine(_cluster.DataOf(1), "identity");

        Restart(isMissing ? () => File.Delete(path) : () => RowDamage.Flip(path, offset: 6));

        ShouldHaveAllJobs();
        _cluster.RunUntil(() => _cluster[1].Loop.Identity.LogEpoch > 0);
        Assert.Equal(tag, IdentityFile.Read(_disk, _cluster.DataOf(1), out _)!.Tag);
    }

    [Fact]
    public void A_bad_sector_that_the_log_does_not_need_costs_nothing()
    {
        var slot = _cluster[1].Core.Engine.Log.ListSynced()[^1].Slot;

        Restart(() => _disk.BreakSector($"{slot:D5}.log", _cluster.Log.SegmentBytes - 1));

        ShouldHaveAllJobs();
    }

    [Fact]
    public void A_bad_sector_in_the_rows_stops_their_vnode_and_not_the_node()
    {
        var path = FileOf(First, "*.data.z");
        Restart();

        // Each store has a file of this name, and only the first vnode is asked.
        _disk.BreakSector(Path.GetFileName(path), PageBytes);
        ForgetCache();

        Assert.Contains(ErrorCode.VNodeDamaged, ReadAll(vnode: 0));
        Assert.Equal(ErrorCode.None, _cluster.Create(2, "other", DayMs).Code);
    }

    [Theory]
    [InlineData("*.data.z")]
    [InlineData("*.head.z")]
    [InlineData("manifest")]
    public void A_file_of_another_store_is_damage(string pattern)
    {
        Restart(() => File.Copy(FileOf(Second, pattern), FileOf(First, pattern), overwrite: true));

        Assert.Equal(First, Assert.Single(_cluster[1].Loop.Stopped.Keys));
        Assert.All(ReadAll(vnode: 1), code => Assert.Equal(ErrorCode.None, code));
    }

    [Fact]
    public void Damage_stays_known_after_a_restart_until_the_file_is_intact_again()
    {
        _cluster.Scrub = new ScrubOptions { PeriodMs = 300 };
        Restart();
        var path = FileOf(First, "*.data.z");
        var offset = new FileInfo(path).Length / 2;
        RowDamage.Flip(path, offset);
        _cluster.RunUntil(() => File.Exists(Path.Combine(StoreOf(First), "damaged")));

        _cluster.Scrub = new ScrubOptions();
        Restart();
        Assert.Equal(First, Assert.Single(_cluster[1].Loop.Stopped.Keys));
        Assert.Equal(1, _cluster[1].Loop.DamagedCount);

        Restart(() => RowDamage.Flip(path, offset));
        ShouldHaveAllJobs();
        Assert.False(File.Exists(Path.Combine(StoreOf(First), "damaged")));
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>The ids do not compress, so that each file has several pages.</summary>
    private static string IdOf(int job)
    {
        var bytes = new byte[48];
        new Random(job).NextBytes(bytes);
        return Convert.ToHexString(bytes);
    }

    private void Restart(Action? meanwhile = null)
    {
        _cluster.Stop(1);
        meanwhile?.Invoke();
        _cluster.Start(1);
    }

    private void ForgetCache()
    {
        _cluster[1].Machine.Stores.Blocks.ReleaseIdle(nowSeconds: int.MaxValue, idleSeconds: 0);
        _cluster[1].Machine.Stores.Rows.Clear();
    }

    private List<ErrorCode> ReadAll(int vnode) =>
        [.. Enumerable.Range(0, JobCount / 2).Select(job => _cluster.Get(vnode, IdOf((2 * job) + vnode)).Code)];

    private void ShouldHaveAllJobs()
    {
        Assert.All([.. ReadAll(vnode: 0), .. ReadAll(vnode: 1)], code => Assert.Equal(ErrorCode.None, code));
        Assert.Equal(0, _cluster[1].Loop.DamagedCount);
    }

    private void ShouldBeIntactOnDisk() =>
        Assert.Empty(StoreInspector.Verify(_disk, Path.Combine(_cluster.DataOf(1), "store"), out _));

    private string StoreOf(GroupId group) =>
        Directory.GetDirectories(Path.Combine(_cluster.DataOf(1), "store"), $"{group.Value}-*").Single();

    private string FileOf(GroupId group, string pattern) =>
        Directory.GetFiles(StoreOf(group), pattern, SearchOption.AllDirectories)
            .MaxBy(static path => new FileInfo(path).Length)!;
}
