using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Tests.Front;

public sealed class JoiningNodeTests
{
    [Fact]
    public async Task A_node_that_has_just_joined_begins_a_backup_with_the_schedules()
    {
        var node = new JoiningNode(reachesCluster: true);

        await new BackupGrain(null!, node, node, TimeProvider.System).ReadAsync();

        Assert.IsType<ListSchedules>(Assert.Single(node.Calls));
    }

    [Fact]
    public async Task A_node_that_cannot_learn_the_level_refuses_a_backup()
    {
        var node = new JoiningNode(reachesCluster: false);

        var reply = await new BackupGrain(null!, node, node, TimeProvider.System).ReadAsync();

        Assert.Equal(Replies.ErrorOf(ErrorCode.Unavailable).Code, reply.Error?.Code);
        Assert.Empty(node.Calls);
    }

    [Fact]
    public async Task A_schedule_with_an_alert_is_not_restored_below_its_level()
    {
        var node = new JoiningNode(reachesCluster: true) { ClusterLevel = FeatureLevel.Pull };
        var route = RouteKey.Of("shop", "hook");
        var definition = new ScheduleDefinition
        {
            Timetable = new() { EveryMs = 1_000 },
            Content = new JobContent { Route = route },
            Alert = new AlertTerms(route, AfterMs: 1_000),
        };
        var row = new ScheduleRow { State = ScheduleState.Active, Definition = definition };
        var page = new RestoreSpec { Data = BackupPage.Encode([new ScheduleView(JobKey.Of("shop", "c", "s"), row)]) };

        var reply = await new BackupGrain(node, node, node, TimeProvider.System).RestoreAsync(page);

        Assert.EndsWith("can be restored when all nodes support feature level 4.", reply.Error?.Message);
    }

    [Fact]
    public async Task A_node_that_does_not_know_the_level_sends_no_deletion_of_a_key()
    {
        var node = new JoiningNode(reachesCluster: false);

        var reply = await new KeysGrain(node, node, TimeProvider.System).DeleteAsync("0123456789abcdef");

        Assert.Equal("Keys can be deleted when all nodes support feature level 1.", reply.Error?.Message);
    }

    /// <summary>A node that learns the feature level only when it asks the system group.</summary>
    private sealed class JoiningNode(bool reachesCluster) : INode, IVNodes, ISystemGroup
    {
        public int Count => 2;

        public FeatureLevel Level { get; private set; }

        public FeatureLevel ClusterLevel { get; init; } = FeatureLevel.Newest;

        public List<GroupCall> Calls { get; } = [];

        public Task<RouteTable?> RoutesAsync()
        {
            Level = reachesCluster ? ClusterLevel : Level;
            return Task.FromResult(reachesCluster ? new RouteTable() : null);
        }

        public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call)
        {
            Calls.Add(call);
            return Task.FromResult(new JobAnswer(ErrorCode.Unavailable));
        }

        public StoredKeys? ReadKeys() => null;

        public bool IsReady(out string reason) => throw new NotSupportedException();

        public Task HandOverAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<JobAnswer> AskAsync(KeyedCall request) => throw new NotSupportedException();

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            throw new NotSupportedException();

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> requests) => throw new NotSupportedException();

        public Task<JobAnswer> AskAsync(SystemCommand command) => throw new NotSupportedException();

        public Task<long> UnfinishedAsync(RouteKey route) => throw new NotSupportedException();

        public Task<DatabaseUse> UseAsync(string database) => throw new NotSupportedException();
    }
}
