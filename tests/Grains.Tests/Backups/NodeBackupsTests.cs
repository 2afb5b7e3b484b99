using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Backups;

/// <summary>The backups that a node makes by itself, in real directories and virtual time.</summary>
public sealed class NodeBackupsTests : IDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-own-backups-").FullName;
    private readonly ListedCluster _cluster = new();
    private readonly SkippingClock _clock = new();
    private NodeBackups _node = null!;
    private BackupStatus _status = null!;
    private RestoreNote _restores = null!;

    public NodeBackupsTests()
    {
        Folder = Path.Combine(_root, "backups");
        Start();
    }

    private string Folder { get; set; }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_node_keeps_the_newest_of_its_daily_backups()
    {
        await CheckEachAsync(Hour * 6, count: 4 * 5);

        Assert.Equal(
            ["000003-20300103T090000Z.backup", "000004-20300104T090000Z.backup", "000005-20300105T090000Z.backup"],
            Names());
        Assert.Equal(("", 5), (_status.Problem, _cluster.RecordedCount));
    }

    [Fact]
    public async Task The_name_of_a_series_is_pinned_so_that_a_later_version_goes_on_with_it()
    {
        await CheckAsync();

        var file = Assert.Single(Directory.GetFiles(Folder, "*.backup"));
        Assert.Equal("cluster-b864e9ce-000001-20300101T090000Z.backup", Path.GetFileName(file));
    }

    [Fact]
    public async Task An_application_that_restarts_each_hour_of_its_working_day_gets_one_backup_a_day()
    {
        for (var day = 0; day < 3; day++)
        {
            for (var hour = 0; hour < 8; hour++)
            {
                Start();
                await CheckEachAsync(Hour, count: 1);
            }

            _clock.Now += Hour * 16;
        }

        Assert.Equal(["000001", "000002", "000003"], Numbers());
    }

    [Theory]
    [InlineData(1, true, false, "000002")]
    [InlineData(1, true, true, "000002")]
    [InlineData(1, false, false, "000002")]
    [InlineData(2, false, false, "000003")]
    [InlineData(3, true, false, "000004")]
    [InlineData(3, false, false, "000003")]
    public async Task A_restore_is_followed_by_one_backup_unless_it_would_displace_one_of_a_cluster_in_use(
        int backupCount, bool isNewCluster, bool restarts, string newest)
    {
        await CheckEachAsync(Day, count: backupCount - 1);
        await CheckEachAsync(TimeSpan.FromMinutes(1), count: 1);
        for (var page = 0; page < 10; page++)
        {
            _restores.NotePage(isNewCluster);
            await CheckEachAsync(TimeSpan.FromSeconds(10), count: 2);
        }

        var duringRestore = Numbers()[^1];
        if (restarts)
        {
            Start();
        }

        await CheckEachAsync(TimeSpan.FromMinutes(1), count: 5);

        Assert.Equal(($"00000{backupCount}", newest), (duringRestore, Numbers()[^1]));
    }

    [Fact]
    public async Task The_next_check_is_not_later_than_the_next_backup()
    {
        await CheckEachAsync(Day - TimeSpan.FromSeconds(20), count: 1);

        Assert.Equal(TimeSpan.FromSeconds(20), await CheckAsync());
    }

    [Theory]
    [InlineData(10)]
    [InlineData(-10)]
    public async Task Backups_that_a_wrong_clock_has_named_neither_stop_nor_outlast_later_ones(int errorDays)
    {
        await CheckEachAsync(Day, count: 2);
        _clock.Now += Day * errorDays;
        await CheckEachAsync(Day, count: 2);
        _clock.Now -= Day * errorDays;

        await CheckEachAsync(Day, count: 14);

        Assert.Equal(["000016", "000017", "000018"], Numbers());
    }

    [Fact]
    public async Task Foreign_files_and_the_backups_of_other_clusters_neither_count_nor_are_deleted()
    {
        Start(identity: "lost cluster");
        await CheckAsync();
        string[] foreign = ["notes.txt", "cluster-20300101T090000Z.backup", "cluster-20200101T000000Z.backup.partial"];
        Array.ForEach(foreign, name => File.WriteAllText(Path.Combine(Folder, name), ""));
        var before = Directory.GetFiles(Folder).ToHashSet();
        Start();

        await CheckEachAsync(Day, count: 5);

        Assert.Subset(Directory.GetFiles(Folder).ToHashSet(), before);
        Assert.Equal(5 + 1, _cluster.RecordedCount);
    }

    [Fact]
    public async Task Nodes_that_share_a_directory_make_one_backup_together()
    {
        var first = _node;
        Start();
        List<Task<TimeSpan>> others = [];
        _cluster.OnRead = () =>
        {
            _cluster.OnRead = null;
            others.Add(CheckAsync());
        };

        await first.CheckAsync(TestContext.Current.CancellationToken);
        await Task.WhenAll(others);
        await CheckAsync();

        Assert.Equal(["000001"], Numbers());
        Assert.Equal(("", 1), (_status.Problem, _cluster.RecordedCount));
    }

    [Fact]
    public async Task A_failed_backup_deletes_nothing_is_reported_and_is_repeated()
    {
        await CheckEachAsync(Day, count: 3);
        _cluster.OnRead = () => throw new IOException($"No space left on device : '{Path.Combine(Folder, "x")}'");

        await CheckEachAsync(TimeSpan.FromMinutes(1), count: 1);

        Assert.Equal(["000001", "000002", "000003"], Numbers());
        Assert.StartsWith("the last backup has failed: No space left on device : '{Backup:Dir", _status.Problem);

        _cluster.OnRead = null;
        await CheckAsync();

        Assert.Equal(["000002", "000003", "000004"], Numbers());
        Assert.Equal("", _status.Problem);
    }

    [Fact]
    public async Task The_pause_after_a_failure_grows_to_an_hour()
    {
        var attemptCount = 0;
        _cluster.OnRead = () => throw new IOException($"Attempt {++attemptCount} has failed.");

        await CheckEachAsync(TimeSpan.FromMinutes(1), count: 200);

        Assert.Equal(((int[])[0, 1, 3, 7, 15, 31, 63, 123, 183]).Length, attemptCount);
    }

    [Fact]
    public async Task A_file_that_reads_back_wrongly_displaces_no_backup()
    {
        await CheckEachAsync(Day, count: 3);
        _cluster.OnRead = () =>
        {
            // Windows refuses this write, which fails the backup too.
            var draft = Assert.Single(Directory.GetFiles(Folder, "*.tmp"));
            using var file = File.OpenHandle(draft, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(file, "stray"u8, fileOffset: 50_000);
        };

        await CheckAsync();

        Assert.Equal(["000001", "000002", "000003"], Numbers());
        Assert.StartsWith("the last backup has failed", _status.Problem);
    }

    [Fact]
    public async Task A_missing_disk_is_reported_and_used_once_it_is_back()
    {
        Folder = Path.Combine(_root, "disk", "backups");
        Start();

        await CheckAsync();

        Assert.Contains("Mount the disk", _status.Problem, StringComparison.Ordinal);

        Directory.CreateDirectory(Path.Combine(_root, "disk"));
        await CheckAsync();

        Assert.Equal(("000001", ""), (Assert.Single(Numbers()), _status.Problem));
    }

    [Fact]
    public async Task A_backup_is_too_old_after_two_intervals_even_if_no_attempt_ends()
    {
        await CheckEachAsync(Day * 2, count: 1);
        var inTime = _status.Problem;

        _clock.Now += Hour;

        Assert.Equal(("", "the last complete backup is from 2030-01-01 09:00 UTC"), (inTime, _status.Problem));
    }

    [Fact]
    public async Task A_node_that_always_stops_during_its_first_backup_reports_that_it_has_none()
    {
        await StopDuringBackupAsync();
        File.SetLastWriteTimeUtc(Assert.Single(Directory.GetFiles(Folder)), _clock.Now.UtcDateTime);
        _clock.Now += Day * 3;
        Start();

        await StopDuringBackupAsync();

        Assert.Equal("no backup was completed since 2030-01-01 09:00 UTC", _status.Problem);
        Assert.Empty(Names());
    }

    [Fact]
    public async Task The_file_of_a_killed_backup_does_not_count_and_is_deleted()
    {
        await CheckAsync();
        var file = Assert.Single(Directory.GetFiles(Folder, "*.backup"));
        File.Move(file, $"{file}.{Path.GetRandomFileName()}.tmp");
        _clock.Now += TimeSpan.FromSeconds(5);
        Start();

        await CheckAsync();

        Assert.Equal(["000001-20300101T090005Z.backup"], Names());
    }

    [Fact]
    public async Task A_backup_that_another_program_moves_away_is_not_repeated_at_once()
    {
        await CheckEachAsync(TimeSpan.FromMinutes(1), count: 1);
        File.Delete(Assert.Single(Directory.GetFiles(Folder, "*.backup")));

        await CheckAsync();

        Assert.Empty(Names());
    }

    [Fact]
    public async Task Only_the_owner_can_read_a_backup()
    {
        await CheckAsync();

        var file = Assert.Single(Directory.GetFiles(Folder, "*.backup"));
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(Private, File.GetUnixFileMode(file));
            Assert.Equal(Private | UnixFileMode.UserExecute, File.GetUnixFileMode(Folder));
        }
    }

    [Fact]
    public async Task Partial_backups_displace_only_each_other_and_do_not_count()
    {
        await CheckEachAsync(Day, count: 3);
        _cluster.IsDamaged = static (group, _) => group == 2;

        await CheckEachAsync(Day, count: 5);

        Assert.Equal(["000001", "000002", "000003", "000007", "000008"], Numbers());
        Assert.All(Names().Skip(3), static name => Assert.EndsWith(".backup.partial", name));
        Assert.Equal(3, _cluster.RecordedCount);
        Assert.Equal(
            "the last complete backup is from 2030-01-03 09:00 UTC, and the last backup is partial: it lacks the jobs "
                + "and schedules of vnode 2 (of 4)",
            _status.Problem);
    }

    [Fact]
    public async Task The_last_complete_backup_before_a_loss_stays_until_its_mark_is_deleted()
    {
        await CheckEachAsync(Day, count: 2);
        _cluster.IsDamaged = static (group, _) => group == 2;
        await CheckEachAsync(Hour, count: 1);
        _cluster.IsDamaged = static (_, _) => false;
        _cluster.Losses.Add(5);

        Start();
        await CheckEachAsync(Day, count: 5);

        Assert.Equal(["000002", "000002", "000006", "000007", "000008"], Numbers());

        File.Delete(Assert.Single(Directory.GetFiles(Folder, "*.backup.keep")));
        await CheckAsync();

        Assert.Equal(["000007", "000008", "000009"], Numbers());
    }

    [Fact]
    public async Task A_recovery_during_a_backup_keeps_the_one_before()
    {
        await CheckEachAsync(Day, count: 1);
        var readCount = 0;
        _cluster.OnRead = () =>
        {
            if (++readCount == 2)
            {
                _cluster.Losses.Add(5);
            }
        };

        await CheckEachAsync(Day, count: 5);

        Assert.Equal(["000001", "000001", "000004", "000005", "000006"], Numbers());
    }

    [Fact]
    public async Task Each_loss_keeps_a_backup_even_if_a_clock_has_dated_it_before_the_last_one()
    {
        Start(keep: 1);
        await CheckEachAsync(Day, count: 1);
        _cluster.Losses.Add(9);
        await CheckEachAsync(Day, count: 2);
        _cluster.Losses.Add(5);

        await CheckEachAsync(Day, count: 3);

        Assert.Equal(["000001", "000001", "000003", "000003", "000006"], Numbers());
    }

    [Fact]
    public async Task A_full_disk_names_the_remedy_and_recovers_when_fewer_backups_are_kept()
    {
        await CheckEachAsync(Day, count: 3);
        _cluster.OnRead = () => _ = Numbers().Count > 3 ? throw new IOException("No space", hresult: 28) : 0;
        await CheckAsync();
        var problem = _status.Problem;

        Start(keep: 2);
        await CheckAsync();

        Assert.Contains("is full. Free some space, or lower Backup:Keep", problem, StringComparison.Ordinal);
        Assert.Equal(["000003", "000004"], Numbers());
        Assert.Equal("", _status.Problem);
    }

    [Fact]
    public async Task A_failure_stays_in_the_health_until_a_backup_succeeds_even_if_the_clock_is_set_back()
    {
        await CheckEachAsync(Day, count: 1);
        _cluster.OnRead = () => throw new IOException("The disk is broken.");
        await CheckAsync();
        _clock.Now -= Hour;

        await CheckEachAsync(Hour / 6, count: 3);

        Assert.Equal("the last backup has failed: The disk is broken", _status.Problem);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_empty_mount_point_gets_no_backup_until_its_disk_is_back(bool isNoteOfLastRelease)
    {
        await CheckEachAsync(Day, count: 1);
        if (isNoteOfLastRelease)
        {
            File.WriteAllText(Path.Combine(_root, "backup-directory"), Folder);
        }

        Directory.Move(Folder, Folder + "-disk");
        Directory.CreateDirectory(Folder);
        Start();

        await CheckEachAsync(Hour, count: 2);

        Assert.Contains("Mount its disk", _status.Problem, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Folder));

        Directory.Delete(Folder);
        Directory.Move(Folder + "-disk", Folder);
        await CheckAsync();

        Assert.Equal(["000001", "000002"], Numbers());
        Assert.Equal("", _status.Problem);
    }

    [Fact]
    public async Task A_mount_point_that_has_old_backups_below_it_is_used_only_with_consent()
    {
        await CheckEachAsync(Day, count: 1);
        var mountPoint = BackupFolder.WithoutLinks(Folder) + Path.DirectorySeparatorChar;
        File.WriteAllLines(Path.Combine(_root, "backup-directory"), [Folder, mountPoint]);

        await CheckAsync();

        Assert.Contains("create an empty file 'new-disk' in it", _status.Problem, StringComparison.Ordinal);

        File.WriteAllText(Path.Combine(Folder, "new-disk"), "");
        await CheckEachAsync(Day, count: 2);

        Assert.Equal(["000001", "000002", "000003"], Numbers());
        Assert.False(File.Exists(Path.Combine(Folder, "new-disk")));
    }

    [Fact]
    public async Task A_backup_whose_name_cannot_be_synced_does_not_count()
    {
        await CheckEachAsync(Day, count: 1);
        var series = new BackupDirectory(Folder, "cluster-b864e9ce") { Sync = _ => throw new IOException("EIO") };
        using var held = series.TryLock()!;

        await Assert.ThrowsAsync<IOException>(() => series.AddAsync(
            held, new BackupMaker(_cluster, _clock), _clock.Now, TestContext.Current.CancellationToken));

        Assert.Equal(["000001"], Numbers());
    }

    [Fact]
    public async Task A_share_that_cannot_sync_a_directory_gets_its_backups_and_their_rotation()
    {
        await CheckEachAsync(Day, count: 1);
        var series = new BackupDirectory(Folder, "cluster-b864e9ce") { Sync = static _ => false };
        using var held = series.TryLock()!;

        var maker = new BackupMaker(_cluster, _clock);
        await series.AddAsync(held, maker, _clock.Now, TestContext.Current.CancellationToken);
        series.Rotate(keptCount: 1);

        Assert.Equal(["000002"], Numbers());
    }

    [Fact]
    public async Task A_directory_that_has_disappeared_is_not_created_again_on_another_disk()
    {
        await CheckEachAsync(Day, count: 1);
        Directory.Delete(Folder, recursive: true);

        Start();
        await CheckEachAsync(Day, count: 1);

        Assert.Contains("has disappeared", _status.Problem, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder));
    }

    [Fact]
    public async Task A_copy_of_a_local_node_displaces_no_backup_of_the_original()
    {
        Start(localData: Directory.CreateDirectory(Path.Combine(_root, "original")).FullName);
        await CheckEachAsync(Day, count: 1);
        var original = Assert.Single(Directory.GetFiles(Folder, "*.backup"));

        Start(localData: Directory.CreateDirectory(Path.Combine(_root, "copy")).FullName);
        await CheckEachAsync(Day, count: 4);

        Assert.True(File.Exists(original));
    }

    /// <summary>Begins a new run of the node, which remembers nothing.</summary>
    private void Start(string identity = "this cluster", string? localData = null, int keep = 3)
    {
        var options = new NodeServiceOptions
        {
            Node = new NodeSettings { DataDirectory = localData ?? _root },
            Use = localData is null ? NodeUse.Cluster : NodeUse.Alone,
            Backup = new BackupSettings { Directory = Folder, Keep = keep },
            ClusterIdentity = identity,
        };
        _status = new BackupStatus(options, _clock);
        _restores = new RestoreNote(options, _clock, NullLogger<RestoreNote>.Instance);
        _node = new NodeBackups(options, _cluster, _status, _restores, _clock, NullLogger<NodeBackups>.Instance);
    }

    private Task<TimeSpan> CheckAsync() => _node.CheckAsync(TestContext.Current.CancellationToken);

    private async Task CheckEachAsync(TimeSpan step, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await CheckAsync();
            _clock.Now += step;
        }
    }

    private async Task StopDuringBackupAsync()
    {
        using var stop = new CancellationTokenSource();
        _cluster.OnRead = stop.Cancel;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _node.CheckAsync(stop.Token));
    }

    /// <summary>Lists the files without the name of their series.</summary>
    private List<string> Names() =>
    [
        .. new DirectoryInfo(Folder).GetFiles("cluster-*").Select(static file => file.Name.Split('-', 3)[2])
            .Order(StringComparer.Ordinal),
    ];

    private List<string> Numbers() => Names().ConvertAll(static name => name[..6]);
}
