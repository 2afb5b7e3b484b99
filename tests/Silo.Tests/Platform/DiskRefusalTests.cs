using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>An application whose local node has its directory on a real tmpfs.</summary>
[Extended]
public sealed class DiskRefusalTests : IDisposable
{
    private const string Memory = "/dev/shm";
    private const string Refusal = "LocalNode:Node:AllowUnsafeDisk=false";
    private readonly string _data = Path.Combine(Memory, "time-machine-" + Path.GetRandomFileName());

    public void Dispose()
    {
        if (Directory.Exists(_data))
        {
            Directory.Delete(_data, recursive: true);
        }
    }

    [Theory]
    [InlineData("Production")]
    [InlineData("Staging")]
    public async Task Outside_development_the_start_fails_and_says_how_to_keep_the_jobs(string environment)
    {
        RequireMemoryDisk();
        await using var application = new LocalApplication(_data, In(environment), Refusal);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Contains($"The directory '{_data}' of the local node is in memory (tmpfs).", error.Message);
        Assert.Contains("To keep the jobs that are already stored, first copy the whole directory", error.Message);
        Assert.Contains("set TimeMachine:LocalNode:Node:AllowUnsafeDisk to true", error.Message);
        Assert.False(Directory.Exists(_data));
    }

    [Fact]
    public async Task Outside_development_backups_in_memory_fail_the_start()
    {
        RequireMemoryDisk();
        using var tm = new Cli.TmShell();
        string[] settings = [Refusal, $"LocalNode:Directory={tm.Directory}", $"LocalNode:Backup:Directory={_data}"];
        await using var application = new LocalApplication(tm.Directory, In("Production"), settings);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Contains($"The backups in '{_data}' (Backup:Directory) are in memory (tmpfs)", error.Message);
    }

    [Fact]
    public async Task In_development_the_node_is_healthy()
    {
        RequireMemoryDisk();
        await using var application = new LocalApplication(_data, In("Development"), Refusal);

        await application.StartAsync();

        Assert.DoesNotContain("tmpfs", application.Log.All);
        await application.WaitForHealthAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task The_setting_accepts_the_risk()
    {
        RequireMemoryDisk();
        await using var application = new LocalApplication(_data, "LocalNode:Node:AllowUnsafeDisk=true");

        await application.StartAsync();

        await application.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.DoesNotContain("tmpfs", application.Log.All);
    }

    [Fact]
    public async Task A_test_host_is_not_refused()
    {
        RequireMemoryDisk();
        await using var application =
            new LocalApplication(_data, AddTestServer, Refusal, $"LocalNode:Directory={_data}");

        await application.StartAsync();

        await application.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.True(Directory.Exists(_data));
        Assert.DoesNotContain("tmpfs", application.Log.All);

        static void AddTestServer(IServiceCollection services) => services.AddSingleton<IServer, TestServer>();
    }

    private static Action<IServiceCollection> In(string environment) => services =>
        services.AddSingleton<IHostEnvironment>(
            new HostingEnvironment { EnvironmentName = environment, ContentRootPath = Memory });

    private static void RequireMemoryDisk() => Suite.Require(
        Directory.Exists(Memory) && new DriveInfo(Memory).AvailableFreeSpace > 256 << 20,
        $"It needs 256 MiB in {Memory}.");
}
