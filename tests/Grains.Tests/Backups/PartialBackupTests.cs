using System.Text;
using TimeMachine.Core.Calls;
using TimeMachine.Grains.Backups;

namespace TimeMachine.Grains.Tests.Backups;

/// <summary>A backup of a cluster whose groups cannot all be read.</summary>
public sealed class PartialBackupTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private readonly ListedCluster _cluster = new();
    private readonly SkippingClock _clock = new();

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_damaged_vnode_is_skipped_without_a_wait(int damaged)
    {
        _cluster.IsDamaged = (group, _) => group == damaged;

        var file = await BackUpAsync();

        Assert.Equal($"the jobs and schedules of vnode {damaged} (of 4)", file.Gaps?.ToString());
        Assert.Equal(((long[])[0, 0, 1, 1, 2, 2, 3, 3]).Where(vnode => vnode != damaged), file.Due);
        Assert.Single(await file.PagesAsync("routes").ToListAsync(TestContext.Current.CancellationToken));
        Assert.Equal(TimeSpan.Zero, _clock.Waited);
    }

    [Theory]
    [InlineData(false, 7)]
    [InlineData(true, 8)]
    public async Task The_pages_before_the_damage_are_saved(bool isInLanes, int jobCount)
    {
        _cluster.IsDamaged = (group, call) => group == 1 && (isInLanes
            ? call is ListFixedLanes { Range.After.IsEmpty: false }
            : call is ListBackupRows { Range.After.IsEmpty: false });

        var file = await BackUpAsync();

        Assert.Equal([1], file.Gaps?.VNodes);
        Assert.Equal(jobCount, file.JobCount);
    }

    [Fact]
    public async Task The_jobs_are_saved_without_the_system_group()
    {
        _cluster.IsLeaderless = static group => group == ListedCluster.SystemGroup;

        var file = await BackUpAsync();

        Assert.Equal("the routes, API keys and limits of databases", file.Gaps?.ToString());
        Assert.Equal(8, file.JobCount);
    }

    [Fact]
    public async Task A_vnode_that_is_briefly_without_a_leader_is_not_skipped()
    {
        _cluster.IsLeaderless = group => group == 1 && _clock.Waited < TimeSpan.FromSeconds(25);

        var file = await BackUpAsync();

        Assert.Equal((null, 8), (file.Gaps, file.JobCount));
    }

    [Fact]
    public async Task Vnodes_that_stay_without_a_leader_share_one_wait()
    {
        _cluster.IsLeaderless = static group => group is 0 or 1 or 3;

        var file = await BackUpAsync();

        Assert.Equal([0, 1, 3], file.Gaps?.VNodes);
        Assert.Equal([2, 2], file.Due);
        Assert.InRange(_clock.Waited.TotalSeconds, 30, 33);
    }

    [Fact]
    public async Task A_node_that_restarts_costs_no_vnode()
    {
        _cluster.IsUnreachable = () => _clock.Waited.TotalSeconds is > 1 and < 90;
        _cluster.IsLeaderless = _ => _clock.Waited.TotalSeconds < 100;

        var file = await BackUpAsync();

        Assert.Equal((null, 8), (file.Gaps, file.JobCount));
    }

    [Fact]
    public async Task One_vnode_that_does_not_respond_is_skipped_after_the_whole_patience()
    {
        _cluster.IsHanging = static group => group == 2;

        var file = await BackUpAsync();

        Assert.Equal([2], file.Gaps?.VNodes);
        Assert.InRange(_clock.Waited, Patience, Patience * 1.1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_cluster_that_does_not_respond_fails_the_backup(bool isUnreachable)
    {
        _cluster.IsUnreachable = () => isUnreachable;
        _cluster.IsHanging = static _ => true;

        await Assert.ThrowsAsync<IOException>(BackUpAsync);

        Assert.InRange(_clock.Waited, Patience, Patience * 2.1);
    }

    [Fact]
    public async Task A_cluster_without_any_leader_fails_the_backup_with_its_own_error()
    {
        _cluster.IsLeaderless = static _ => true;

        var failure = await Assert.ThrowsAsync<IOException>(BackUpAsync);

        Assert.Equal(Interfaces.ErrorCodes.Unavailable, failure.Message);
    }

    [Fact]
    public async Task A_backup_that_could_read_only_empty_pages_fails()
    {
        _cluster.IsDamaged = static (group, _) => group != ListedCluster.SystemGroup;

        var failure = await Assert.ThrowsAsync<InvalidDataException>(BackUpAsync);

        Assert.Contains("vnodes 0, 1, 2, 3 (of 4) cannot be read", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_partial_backup_without_its_list_of_skipped_parts_is_refused()
    {
        _cluster.IsDamaged = static (group, _) => group == 1;
        var lines = Encoding.UTF8.GetString((await WriteAsync()).ToArray()).Split('\n').ToList();

        var wasListed = lines.Remove("""{"skipped_vnodes":[1],"vnode_count":4,"skipped_system_group":false}""");

        Assert.True(wasListed);
        using var changed = new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines)));
        await Assert.ThrowsAsync<InvalidDataException>(() => BackupFile.CheckAsync(changed, "backup"));
    }

    private async Task<BackupFile> BackUpAsync() => await BackupFile.CheckAsync(await WriteAsync(), "backup");

    private async Task<MemoryStream> WriteAsync()
    {
        var content = new MemoryStream();
        await new BackupMaker(_cluster, _clock).WriteAsync(content, TestContext.Current.CancellationToken);
        return content;
    }
}
