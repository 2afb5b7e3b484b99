using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>An application whose local node has its directory on a real tmpfs.</summary>
[Extended]
public sealed class DiskWarningTests : IDisposable
{
    private const string Memory = "/dev/shm";
    private const string Refusal = "LocalNode:Node:AllowUnsafeDisk=false";
    private readonly string _data = Path.Combine(Memory, "time-machine-" + Path.GetRandomFileName());

    private string Warning => $"The directory '{_data}' of the local node is in memory (tmpfs).";

    public void Dispose()
    {
        if (Directory.Exists(_data))
        {
            Directory.Delete(_data, recursive: true);
        }
    }

    [Fact]
    public async Task The_log_and_the_health_check_name_the_risk_and_its_remedy()
    {
        RequireMemoryDisk();
        await using var application = new LocalApplication(_data, Refusal);

        await application.StartAsync();

        var health = await application.WaitForHealthAsync(HealthStatus.Degraded);
        Assert.Contains(Warning, health.Description);
        Assert.Contains("set TimeMachine:LocalNode:Node:AllowUnsafeDisk to true", health.Description);
        Assert.Contains($"Warning: {Warning}", application.Log.All);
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
    public async Task A_test_host_gets_no_warning()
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

    private static void RequireMemoryDisk() => Suite.Require(
        Directory.Exists(Memory) && new DriveInfo(Memory).AvailableFreeSpace > 256 << 20,
        $"It needs 256 MiB in {Memory}.");
}
