using TimeMachine.Grains.Backups;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>The rotation of scheduled backups.</summary>
public sealed class BackupDirectoryTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("time-machine-backups-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void Only_the_oldest_backups_of_the_series_and_its_earlier_partial_files_are_deleted()
    {
        string[] kept =
        [
            "cluster-20300104T000000Z.backup", "cluster-20300103T000000Z.backup", "cluster-20990101T000000Z.backup",
            "cluster-20300104T000001Z.backup.abcdefgh.abc.partial", "cluster-20200101T000000Z.backup.gz",
            "db-shop-20200101T000000Z.backup", "before-upgrade.backup", "a-cluster-20200101T000000Z.backup",
        ];
        string[] deleted =
        [
            "cluster-20300102T000000Z.backup", "cluster-20291231T235959Z.backup",
            $"cluster-20300103T120000Z.backup.{Path.GetRandomFileName()}.partial",
        ];
        Array.ForEach([.. kept, .. deleted], Create);
        var backups = new BackupDirectory(_directory.FullName, database: null);
        var next = backups.FileFor(new(2030, 1, 4, 1, 0, 0, TimeSpan.FromHours(1)));

        string[] names = [.. backups.DeleteDrafts(next), .. backups.Rotate(next, keptCount: 2)];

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
