using System.Diagnostics;
using TimeMachine.Storage.Files;
using TimeMachine.StorageFaults;

namespace TimeMachine.Storage.Tests.Files;

/// <summary>The machine's own errors are noticed. A device that takes no sync and no byte stands for a broken disk.
/// </summary>
public sealed class RealFileSystemTests : IDisposable
{
    // Every system has it: writes find no room, syncs are refused.
    private const string BrokenDisk = "/dev/full";
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-files-").FullName;
    private readonly List<SyncFailedException> _ended = [];

    private RealFileSystem Files => new(_ended.Add);

    [Fact]
    public void Only_a_file_that_is_written_may_take_a_reserved_descriptor()
    {
        var path = Path.Combine(_directory, "segment");
        File.WriteAllText(path, "rows");
        var files = new RealFileSystem(_ended.Add, hasDescriptor: static () => false);

        var error = Assert.Throws<IOException>(() => files.Open(path, FileOpening.Read));
        using var written = files.Open(path, FileOpening.ReadWrite);

        Assert.Contains("Too many open files", error.Message, StringComparison.Ordinal);
        Assert.Equal(4, written.Length);
    }

    [Fact, Extended]
    public void A_name_that_cannot_be_looked_up_is_not_reported_as_missing()
    {
        var loop = Path.Combine(_directory, "loop");
        File.CreateSymbolicLink(loop, loop);
        var below = Path.Combine(loop, "store");

        Assert.Throws<IOException>(() => Files.FileExists(below));
        Assert.Throws<IOException>(() => Files.DirectoryExists(below));
        Assert.Throws<IOException>(() => Files.Files(below));
        Assert.Throws<IOException>(() => Files.Directories(below));
        Assert.False(Files.FileExists(Path.Combine(_directory, "none", "none")));
        Assert.Empty(Files.Files(Path.Combine(_directory, "none")));
    }

    [Fact, Extended]
    public void A_link_to_a_volume_that_is_not_mounted_is_not_an_empty_directory()
    {
        var (link, volume) = (Path.Combine(_directory, "store"), Path.Combine(_directory, "volume"));
        File.CreateSymbolicLink(link, volume);

        Assert.Throws<IOException>(() => Files.Directories(link));

        Directory.CreateDirectory(volume);
        Assert.True(Files.DirectoryExists(link));
    }

    [Fact, Extended]
    public void A_mapping_has_the_bytes_of_its_file_and_outlasts_the_handle()
    {
        var file = Files.Open(Path.Combine(_directory, "a"), FileOpening.Create);
        Assert.Null(file.TryMap());
        file.Write(10_000, "end"u8);

        using var mapped = file.TryMap();
        file.Dispose();

        Suite.Require(OperatingSystem.IsLinux(), "Only Linux maps files.");
        Assert.Equal([.. new byte[10_000], .. "end"u8], mapped!.Memory.ToArray());
    }

    [Fact]
    public void A_file_is_read_as_it_was_written_and_synced()
    {
        var path = Path.Combine(_directory, "a");
        using (var file = Files.Open(path, FileOpening.Create))
        {
            file.Write(3, "bytes"u8);
            file.Sync();
        }

        Files.SyncDirectory(_directory);
        Files.Rename(path, path + "b");
        using var renamed = Files.Open(path + "b", FileOpening.Read);
        var read = new byte[20];

        Assert.Equal(8, renamed.Read(0, read));
        Assert.Equal("\0\0\0bytes"u8, read.AsSpan(0, 8));
        Assert.Equal([path + "b"], Files.Files(_directory));
        Assert.Empty(_ended);
    }

    [Fact, Extended]
    public void A_sync_that_the_system_refuses_is_an_error_and_the_owner_is_told()
    {
        using var file = Files.Open(BrokenDisk, FileOpening.ReadWrite);

        var error = Assert.Throws<SyncFailedException>(file.Sync);

        Assert.Contains("error 22", error.Message, StringComparison.Ordinal);
        Assert.Equal([error], _ended);
    }

    [Theory, Extended]
    [InlineData("/proc", "error 22", true)]
    [InlineData("/no/such/directory", "cannot be opened: 2", false)]
    public void A_directory_that_cannot_be_synced_is_an_error_and_the_owner_is_told(
        string path, string reason, bool isUnsupported)
    {
        var error = Assert.Throws<SyncFailedException>(() => Files.SyncDirectory(path));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Equal(isUnsupported, error.IsUnsupported);
        Assert.Equal([error], _ended);
    }

    [Fact, Extended]
    public void A_write_that_finds_no_room_is_a_full_disk()
    {
        using var file = Files.Open(BrokenDisk, FileOpening.ReadWrite);

        Assert.Throws<StorageFullException>(() => file.Write(0, "byte"u8));

        Assert.Empty(_ended);
    }

    [Fact, Extended]
    public void A_failed_sync_ends_a_server_at_once()
    {
        var (exitCode, told) = Run("sync", BrokenDisk);

        Assert.NotEqual(0, exitCode);
        Assert.DoesNotContain("synced", told, StringComparison.Ordinal);
        Assert.Contains("A sync failed, so the disk's state is unknown.", told, StringComparison.Ordinal);
        Assert.Contains("SyncFailedException", told, StringComparison.Ordinal);
    }

    [Fact]
    public void A_sync_that_succeeds_lets_a_server_go_on()
    {
        var (exitCode, told) = Run("sync", Path.Combine(_directory, "good"));

        Assert.Equal(0, exitCode);
        Assert.Equal("synced\n", told);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static (int ExitCode, string Told) Run(params string[] args)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true, RedirectStandardError = true };
        start.ArgumentList.Add(typeof(FaultLoop).Assembly.Location);
        Array.ForEach(args, start.ArgumentList.Add);
        using var process = Process.Start(start)!;
        var told = new List<string>();
        process.ErrorDataReceived += (_, line) => told.Add(line.Data ?? "");
        process.BeginErrorReadLine();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output + string.Join('\n', told.Where(static line => line.Length > 0)));
    }
}
