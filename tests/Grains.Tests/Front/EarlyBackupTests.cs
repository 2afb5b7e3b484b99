using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Forms;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Tests.Front;

public sealed class EarlyBackupTests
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

    /// <summary>A node that learns the feature level only when it asks the system group.</summary>
    private sealed class JoiningNode(bool reachesCluster) : IVNodes, ISystemGroup
    {
        public int Count => 2;

        public FeatureLevel Level { get; private set; }

        public List<GroupCall> Calls { get; } = [];

        public Task<RouteTable?> RoutesAsync()
        {
            Level = reachesCluster ? FeatureLevel.Newest : Level;
            return Task.FromResult(reachesCluster ? new RouteTable() : null);
        }

        public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call)
        {
            Calls.Add(call);
            return Task.FromResult(new JobAnswer(ErrorCode.Unavailable));
        }

        public Task<JobAnswer> AskAsync(KeyedCall request) => throw new NotSupportedException();

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            throw new NotSupportedException();

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> requests) => throw new NotSupportedException();

        public Task<JobAnswer> AskAsync(SystemCommand command) => throw new NotSupportedException();

        public Task<long> UnfinishedAsync(RouteKey route) => throw new NotSupportedException();

        public Task<DatabaseUse> UseAsync(string database) => throw new NotSupportedException();
    }
}
