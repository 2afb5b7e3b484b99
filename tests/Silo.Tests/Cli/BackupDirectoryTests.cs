using TimeMachine.Grains.Backups;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>The rotation of scheduled backups.</summary>
public sealed class BackupDirectoryTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("time-machine-backups-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    [Extended]
    public void Backups_go_on_when_a_disk_appears_at_their_mount_point()
    {
        Suite.Require(Directory.GetLogicalDrives().Contains("/dev/shm"), "It needs a mount at /dev/shm.");
        var path = "/dev/shm/time-machine-" + Path.GetRandomFileName();
        var note = Path.Combine(_directory.FullName, "note");
        File.WriteAllLines(note, [path, "/"]);

        new BackupFolder(path, note).Ensure();

        Assert.True(Directory.Exists(path));
        Directory.Delete(path);
    }

    [Theory]
    [Extended]
    [InlineData("LABEL=backups\t@/a\\040disk  ext4 nofail 0 2", false, true)]
    [InlineData(@"nas:/backups @/a\040disk/jobs/ nfs defaults", false, true)]
    [InlineData(@"LABEL=backups @/a\040disk ext4 nofail 0 2", true, false)]
    [InlineData(@" #LABEL=backups @/a\040disk ext4 nofail 0 2", false, false)]
    [InlineData("LABEL=other @/a ext4 nofail 0 2", false, false)]
    public void The_first_backup_needs_the_disk_that_the_mount_table_lists(string line, bool hasConsent, bool isRefused)
    {
        Suite.Require(OperatingSystem.IsLinux(), "It needs Linux.");
        var path = Path.Combine(_directory.CreateSubdirectory("a disk").FullName, "jobs");
        var table = Path.Combine(_directory.FullName, "fstab");
        File.WriteAllLines(table, ["LABEL=root / ext4 defaults 0 1", "", line.Replace("@", _directory.FullName)]);
        if (hasConsent)
        {
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(path).FullName, "new-disk"), "");
        }

        var folder = new BackupFolder(path, Path.Combine(_directory.FullName, "note")) { MountTable = table };
        var refusal = Record.Exception(folder.Ensure);

        Assert.Equal(isRefused, refusal is IOException && refusal.Message.Contains("is not mounted. Mount its disk"));
        Assert.Equal(!isRefused, Directory.Exists(path));
    }

    [Fact]
    public void Only_the_oldest_backups_of_the_series_are_deleted()
    {
        string[] kept =
        [
            "cluster-a-000004-20300104T000000Z.backup", "cluster-a-000003-20990101T000000Z.backup",
            "cluster-b-000001-20200101T000000Z.backup", "cluster-a-000001-20200101T000000Z.backup.gz",
            "cluster-20200101T000000Z.backup", "db-shop-20200101T000000Z.backup", "before-upgrade.backup",
            "a-cluster-a-000001-20200101T000000Z.backup",
        ];
        string[] deleted =
            ["cluster-a-000002-20300105T000000Z.backup", "cluster-a-000001-20291231T235959Z.backup.partial"];
        Array.ForEach([.. kept, .. deleted], Create);
        List<string> names = [];

        new BackupDirectory(_directory.FullName, "cluster-a") { OnDeleted = names.Add }.Rotate(keptCount: 2);

        Assert.Equivalent(deleted, names, strict: true);
        Assert.Equivalent(kept, _directory.GetFiles().Select(file => file.Name), strict: true);
    }

    [Fact]
    public void A_restore_from_a_directory_lists_its_backups()
    {
        Create("cluster-20300104T000000Z.backup");

        var refusal = Assert.Throws<FormatException>(() => BackupDirectory.OpenFile(_directory.FullName));

        Assert.Contains("cluster-20300104T000000Z.backup", refusal.Message, StringComparison.Ordinal);
    }

    private void Create(string name) => File.WriteAllText(Path.Combine(_directory.FullName, name), "");
}
