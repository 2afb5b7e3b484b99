using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Direct;
using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Cluster;

/// <summary>The plan of a node without a silo.</summary>
public sealed class DirectPlanTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-plan-").FullName;
    private readonly IPlanGrain _plan;

    public DirectPlanTests()
    {
        // The time limit of a write never ends on this clock.
        var time = new ManualTime();
        _plan = new DirectPlan(_directory, new PlanRecord("id", ["key"], Plan: null), static _ => { }, time).Grain;
    }

    private string FullPath => Path.Combine(_directory, "cluster.plan");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task No_change_is_lost_among_concurrent_ones()
    {
        await RegisterAsync("node0");
        await _plan.ConfirmFormedAsync("node0");

        await Task.WhenAll(Enumerable.Range(1, 15).Select(number => Task.Run(() => RegisterAsync($"node{number}"))));

        Assert.Equal(16, PlanRecord.Read(_directory)!.Plan!.Nodes.Count);
    }

    [Fact]
    public async Task A_change_that_is_not_stored_is_not_served()
    {
        var before = await RegisterAsync("node1");
        Directory.CreateDirectory(FullPath + ".new");

        Assert.NotNull(await Record.ExceptionAsync(() => _plan.ConfirmFormedAsync("node1")));

        Assert.Same(before, await _plan.ReadAsync());
    }

    [Fact]
    public async Task A_start_that_changes_nothing_needs_no_room_on_the_disk()
    {
        await RegisterAsync("node1");
        File.Delete(FullPath);

        await RegisterAsync("node1");

        Assert.False(File.Exists(FullPath));
    }

    [Fact]
    public void The_file_has_its_documented_format()
    {
        var json = """{"Identity":"aWQ=","RouteKeys":["a2V5"],"Plan":{"Revision":4,"FormedBy":"node1"}}"""u8;
        byte[] bytes = [1, .. json, 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(^4), Crc32C.Of(bytes.AsSpan(..^4)));
        File.WriteAllBytes(FullPath, bytes);

        var (identity, keys, plan) = PlanRecord.Read(_directory)!;

        Assert.Equal(("aWQ=", "a2V5", 4, "node1"), (identity, Assert.Single(keys), plan!.Revision, plan.FormedBy));
    }

    private Task<ClusterPlan> RegisterAsync(string node) =>
        _plan.RegisterAsync(node, vnodeCount: 8, replicaTarget: 1, joins: false, levelMax: 7, zone: null);
}
