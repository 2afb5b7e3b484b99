namespace TimeMachine.Silo.Tests.Platform;

/// <summary>The first backup of <c>tm</c> with real mounts, in its own mount namespace.</summary>
[Extended]
public sealed class BackupMountTests : IDisposable
{
    private const string Refusal = "is on a disk that /etc/fstab lists, and that is not mounted";
    private const string NextRefusal = "There is no profile 'missing'";
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-mounts-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("a disk", false)]
    [InlineData("a disk", true)]
    [InlineData("link/disk", false)]
    [InlineData("link/disk", true)]
    public async Task A_listed_disk_is_refused_until_it_is_mounted(string mountPoint, bool isMounted)
    {
        await MountNamespace.RequireAsync();
        Suite.Require(File.Exists("/etc/fstab"), "It needs the file /etc/fstab.");
        var target = Directory.CreateDirectory(Path.Combine(_root, "target"));
        Directory.CreateSymbolicLink(Path.Combine(_root, "link"), target.FullName);
        var path = Directory.CreateDirectory(Path.Combine(_root, mountPoint)).FullName;
        File.WriteAllLines(Path.Combine(_root, "fstab"), [$"test {path.Replace(" ", @"\040")} tmpfs defaults"]);

        var output = await BackUpAsync(path, isMounted);

        Assert.Contains(isMounted ? NextRefusal : Refusal, output);
    }

    /// <summary>The profile does not exist, so <c>tm</c> ends even if it accepts the directory.</summary>
    private async Task<string> BackUpAsync(string path, bool isMounted)
    {
        var script = "cd \"$0\" && mount --bind fstab /etc/fstab"
            + (isMounted ? " && mount -t tmpfs test \"$2\"" : "")
            + " && TIME_MACHINE_PROFILES=$0/profiles.json"
            + " exec dotnet \"$1\" backup create \"$2\" --keep 1 --allow-unsafe-disk --profile missing";
        var program = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Cli.dll");
        using var tm = MountNamespace.Run("bash", "-c", script, _root, program, path);
        await tm.StatusAsync();
        return tm.Output;
    }
}
