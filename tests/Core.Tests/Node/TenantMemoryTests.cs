using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Databases, routes, keys and lanes count in the memory budget.</summary>
public sealed class TenantMemoryTests
{
    private readonly NodeWorld _world = new();
    private ulong _requests = 100;

    public TenantMemoryTests()
    {
        _world.RunUntil(() => _world.Nodes.TrueForAll(static node => node.Core.Engine.Level == FeatureLevel.Newest));
        Assert.Equal(ErrorCode.None, Ask(NodeWorld.Put(0)));
    }

    private TestNode First => _world.Nodes[0];

    private NodeMemory Memory => First.Core.Memory;

    [Fact]
    public void Near_the_limit_new_records_are_refused_and_jobs_are_still_accepted()
    {
        LimitTo(Memory.TenantBytes * 33 / 32);

        Assert.All(NewRecords().Take(3), command => Assert.Equal(ErrorCode.StorageFull, Ask(command)));
        Assert.True(_world.Answer(_world.Create(First, vnode: 0, "a")).IsOk);
    }

    [Fact]
    public void The_records_of_a_backup_are_refused_only_at_the_limit()
    {
        LimitTo(1);
        Assert.All(NewRecords(), command => Assert.Equal(ErrorCode.StorageFull, Ask(command)));

        LimitTo(Memory.TenantBytes * 33 / 32);

        Assert.Equal(ErrorCode.None, Ask(NewRecords().OfType<RestoreRoute>().Single()));
    }

    [Fact]
    public void At_the_limit_new_jobs_are_refused_and_the_node_can_still_be_operated()
    {
        _world.Answer(_world.Create(First, vnode: 0, "a"));
        var moved = NodeWorld.ARoute() with { WebhookUrl = "https://another-mail.example/hook" };
        var large = NodeWorld.ARoute() with { Headers = [new RouteHeader("x-a", new string('a', 2_000))] };

        LimitTo(1);

        Assert.Equal(ErrorCode.StorageFull, _world.Answer(_world.Create(First, vnode: 0, "b")).Code);
        Assert.Equal(ErrorCode.StorageFull, Ask(new PatchRoute { Route = large, Fields = RouteFields.Headers }));
        Assert.Equal(ErrorCode.None, Ask(new PutRoute { Route = moved }));
        Assert.Equal(ErrorCode.None, Ask(new PutRoute { Route = moved with { Concurrency = 5 } }));
        Assert.Equal(ErrorCode.None, Ask(new PutDatabase { Database = new Database { Name = "shop", JobsMax = 5 } }));
        Assert.True(_world.Answer(_world.Cancel(First, vnode: 0, "a")).IsOk);
        Assert.Equal(ErrorCode.None, Ask(NodeWorld.Delete(0)));
    }

    [Fact]
    public void Deleted_records_free_their_memory()
    {
        var before = First.Core.Routes.MemoryBytes;

        Assert.All(NewRecords().Take(3), command => Assert.Equal(ErrorCode.None, Ask(command)));
        var between = _world.Leader!.Core.Routes.MemoryBytes;
        Ask(new MarkRouteDeleting { Key = RouteKey.Of("other", "hook") });
        _world.RunUntil(() => _world.Leader!.Core.Routes.Count == 1);
        Ask(new DeleteDatabase { Name = "other" });
        Ask(new DeleteKey { KeyId = "a" });

        Assert.InRange(between - before, 3_000, 6_000);
        Assert.Equal(before, First.Core.Routes.MemoryBytes);
    }

    [Fact]
    public void The_counts_of_a_vnode_are_part_of_the_memory()
    {
        var before = Memory.TenantBytes;

        _world.Answer(_world.Create(First, vnode: 0, "a"));
        _world.Run(200);

        Assert.InRange(Memory.TenantBytes - before, 50, 100);
    }

    [Fact]
    public void The_memtables_lend_at_most_five_sixths()
    {
        var policy = new CheckpointPolicy(new CheckpointOptions { FreshBytesMax = 1_200 });
        policy.Add(NodeWorld.VNode(0), default);
        policy.OnApplied(NodeWorld.VNode(0), new LogIndex(1), freshBytes: 100, _world.Now);
        var taken = new List<GroupId>();

        policy.Take(_world.Now, taken);
        Assert.Empty(taken);
        policy.Lend(10_000);
        policy.Take(_world.Now, taken);

        Assert.Single(taken);
        Assert.False(policy.IsShort);
    }

    [Fact]
    public void Failing_lanes_count_until_they_are_forgotten()
    {
        var options = new TriggerOptions();
        var (failing, delays) = (new FailingLanes(options), new LaneDelays(options));
        for (var lane = 0; lane < 1_000; lane++)
        {
            failing.Add(JobKey.Of("shop", "carts", $"{{{lane}}}a"), _world.Now);
            delays.Delay(JobKey.Of("shop", "carts", $"{{{lane}}}a"), askedMs: 0, _world.Now);
        }

        var tomorrow = _world.Now + TimeSpan.MillisecondsPerDay;

        Assert.InRange(failing.CountBytes(_world.Now) + delays.CountBytes(_world.Now), 100_000, 400_000);
        Assert.Equal(0, failing.CountBytes(tomorrow) + delays.CountBytes(tomorrow));
    }

    private static SystemCommand[] NewRecords()
    {
        var route = NodeWorld.ARoute() with { Key = RouteKey.Of("other", "hook"), Created = new CommandNumber(1) };
        var database = new Database { Name = "other" };
        var source = new Core.Jobs.Losses.FillSource { Database = "" };
        return
        [
            new PutDatabase { Database = database },
            new PutRoute { Route = route },
            new CreateKey { ApiKey = new ApiKey { Id = "a", Name = "a", Sha256 = new byte[ApiKeyLimits.HashBytes] } },
            new RestoreRoute { Route = route },
            new FillCatalog { Source = source, Route = route },
            new FillCatalog { Source = source, Database = database },
        ];
    }

    /// <summary>Lets the indexes take the rest of the memory.</summary>
    private void LimitTo(long bytesMax)
    {
        _world.Nodes.ForEach(node => node.Core.IndexBytes += node.Core.Memory.TenantBytesMax - bytesMax);
        _world.Run(200);
    }

    private ErrorCode Ask(SystemCommand command)
    {
        var answer = _world.Answer(_world.Ask(_world.Leader!, command with { RequestId = new RequestId(++_requests) }));
        _world.RunUntil(() => First.Core.Routes.Revision == _world.Leader!.Core.Routes.Revision);
        return answer.Code;
    }
}
