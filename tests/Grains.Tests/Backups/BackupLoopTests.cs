using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Lifecycle;

namespace TimeMachine.Grains.Tests.Backups;

public sealed class BackupLoopTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-backup-loop-").FullName;
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly CancellationTokenSource _stop = new();
    private readonly ListedCluster _cluster = new();

    public void Dispose()
    {
        _stop.Dispose();
        _services.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_node_that_a_tool_has_started_makes_no_backup()
    {
        _cluster.OnRead = _stop.Cancel;

        await RunAsync(NodeUse.Inspection);

        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    [Fact]
    public async Task A_backup_that_hangs_does_not_delay_the_stop()
    {
        using var disk = new SemaphoreSlim(0);
        _cluster.OnRead = () =>
        {
            // The test continues in a callback of the token, so another thread must cancel it.
            ThreadPool.QueueUserWorkItem(_ => _stop.Cancel());
            Assert.True(disk.Wait(TimeSpan.FromMinutes(5)));
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RunAsync(NodeUse.Alone));

        Assert.Single(Directory.GetFiles(_root, "*.tmp"));
        disk.Release();
        for (var poll = new Poll(); !IsUnlocked();)
        {
            await poll.PauseAsync("The backup does not end.");
        }

        Assert.Empty(Directory.GetFiles(_root, "cluster-*"));
    }

    private bool IsUnlocked()
    {
        using var held = SeriesLock.TryTake(Assert.Single(Directory.GetFiles(_root, ".*.lock")));
        return held is not null;
    }

    /// <summary>The loop uses no host once the node is ready.</summary>
    private Task RunAsync(NodeUse use)
    {
        var clock = new SkippingClock();
        var options = new NodeServiceOptions
        {
            Node = new NodeSettings { DataDirectory = _root },
            Backup = new BackupSettings { Directory = _root },
            Use = use,
        };
        var readiness = new Readiness(clock);
        readiness.Note("");
        readiness.NoteFilling("");
        var status = new BackupStatus(options, clock);
        var restores = new RestoreNote(options, clock, NullLogger<RestoreNote>.Instance);
        var backups = new NodeBackups(options, _cluster, status, restores, clock, NullLogger<NodeBackups>.Instance);
        var meters = _services.GetRequiredService<IMeterFactory>();
        return new BackupLoop(options, backups, status, readiness, meters, clock).RunAsync(host: null!, _stop.Token);
    }
}
