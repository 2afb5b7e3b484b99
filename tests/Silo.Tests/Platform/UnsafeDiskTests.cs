using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>A node's process with real mounts, in its own mount namespace.</summary>
[Extended]
public sealed class UnsafeDiskTests : IDisposable
{
    private const string Memory = "mount -t tmpfs test 'a disk'";
    private const string NextRefusal = "needs at least 512 MiB";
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
    public async Task A_node_refuses_a_temporary_disk_and_says_how_to_keep_its_jobs(string mounts, string place)
    {
        var output = await StartAsync(mounts);

        Assert.Contains($"'{_root}/data/node1/data' (Node:DataDirectory) and '{_root}/data/node1/raft'", output);
        Assert.Contains($" are {place}.", output);
        Assert.Contains("To keep the jobs that are already stored, copy these files", output);
        Assert.Contains("set TimeMachine:Node:AllowUnsafeDisk to true", output);
        Assert.DoesNotContain(NextRefusal, output);
    }

    [Theory]
    [InlineData("--Node:LogDirectory=a disk/raft", "raft' (Node:LogDirectory)")]
    [InlineData("--Sql:ConnectionString=Data Source=a disk/cluster.db", "cluster.db' (Sql:ConnectionString)")]
    public async Task One_part_on_a_temporary_disk_is_enough(string setting, string part)
    {
        var output = await StartAsync(Memory, setting);

        Assert.Contains($"/a disk/{part} are in memory (tmpfs).", output);
        Assert.DoesNotContain(NextRefusal, output);
    }

    [Fact]
    public async Task Backups_are_refused_on_a_temporary_disk()
    {
        var output = await StartAsync(Memory, "--Backup:Directory=a disk/backups");

        Assert.Contains("/a disk/backups' (Backup:Directory) are in memory (tmpfs)", output);
        Assert.DoesNotContain(NextRefusal, output);
    }

    [Theory]
    [InlineData("TIMEMACHINE_NODE__ALLOWUNSAFEDISK=true")]
    [InlineData("DOTNET_ENVIRONMENT=Development")]
    [InlineData("ASPNETCORE_ENVIRONMENT=development")]
    public async Task The_setting_or_development_accepts_the_risk(string variable)
    {
        var output = await StartAsync($"{Memory} && ln -s 'a disk' data && export {variable}");

        Assert.DoesNotContain("tmpfs", output);
        Assert.Contains(NextRefusal, output);
    }

    [Fact]
    public async Task No_setting_accepts_a_file_system_that_cannot_sync_a_directory()
    {
        // The node syncs the parent of its log, and /proc has no sync.
        var output = await StartAsync(
            "mount -t tmpfs test /proc/fs", "--Node:LogDirectory=/proc/fs", "--Node:AllowUnsafeDisk=true");

        Assert.Contains("The file system of '/proc' cannot sync a directory", output);
    }

    /// <summary>The node has too little memory, so it ends even if it accepts its disks.</summary>
    private async Task<string> StartAsync(string mounts, params string[] settings)
    {
        await MountNamespace.RequireAsync();
        var script = $"cd \"$0\" && unset {{DOTNET,ASPNETCORE}}_ENVIRONMENT && mkdir 'a disk' && {mounts}"
            + " && exec dotnet \"$@\"";
        var program = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll");
        using var node = MountNamespace.Run(
            ["bash", "-c", script, _root, program, "--Node:MemoryLimitMib=100", .. settings]);
        Assert.True(await node.StatusAsync() == SiloProcess.BadConfiguration, node.Output);
        return node.Output;
    }
}
