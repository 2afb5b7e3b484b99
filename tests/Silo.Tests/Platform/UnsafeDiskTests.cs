using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>A node's process with real mounts, in its own mount namespace.</summary>
[Extended]
public sealed class UnsafeDiskTests : IDisposable
{
    private const string Memory = "mount -t tmpfs test 'a disk'";
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-mounts-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(Memory + " && ln -s 'a disk' data", "in memory (tmpfs)")]
    [InlineData(
        Memory + " && mkdir data 'a disk'/{lower,upper,work} && cd 'a disk'"
        + " && mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work test ../data && cd ..",
        "in a container's temporary layer (overlay)")]
    [InlineData(
        "mkdir -p data kubernetes.io~empty-dir/jobs && mount --bind kubernetes.io~empty-dir/jobs data",
        "in an emptyDir volume of Kubernetes")]
    public async Task A_node_warns_about_a_temporary_disk_before_it_creates_its_directories(string mounts, string place)
    {
        var output = await StartAsync(mounts);

        Assert.Contains($"'{_root}/data/node1/data' and '{_root}/data/node1/raft' are {place}.", output);
        Assert.Contains("set TimeMachine:Node:AllowUnsafeDisk to true", output);
    }

    [Fact]
    public async Task The_setting_accepts_the_risk()
    {
        var output = await StartAsync(Memory + " && ln -s 'a disk' data", "--Node:AllowUnsafeDisk=true");

        Assert.DoesNotContain("tmpfs", output);
    }

    private static ChildProcess InNamespace(params string[] command) =>
        new("unshare", ["--map-root-user", "--mount", .. command], new Dictionary<string, string>());

    /// <summary>The node has too little memory, so it ends right after its warnings.</summary>
    private async Task<string> StartAsync(string mounts, params string[] settings)
    {
        Suite.Require(OperatingSystem.IsLinux(), "It needs Linux.");
        using var trial = InNamespace("true");
        Suite.Require(await trial.StatusAsync() == 0, $"It needs a mount namespace: {trial.Output}");

        var script = $"cd \"$0\" && mkdir 'a disk' && {mounts} && exec dotnet \"$@\"";
        var program = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll");
        using var node = InNamespace(["bash", "-c", script, _root, program, "--Node:MemoryLimitMib=100", .. settings]);
        await node.StatusAsync();
        Assert.Contains("needs at least 512 MiB", node.Output);
        return node.Output;
    }
}
