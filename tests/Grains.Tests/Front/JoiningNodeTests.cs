using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Tests.Front;

public sealed class JoiningNodeTests
{
    [Fact]
    public async Task A_node_that_has_just_joined_begins_a_backup_with_the_schedules()
    {
        var node = new JoiningNode();

        await new BackupGrain(null!, node, node, TimeProvider.System).ReadAsync();

        Assert.IsType<ListSchedules>(Assert.Single(node.Calls));
    }

    /// <summary>A node that has not reached the system group yet.</summary>
    private sealed class JoiningNode : INode, IVNodes, ISystemGroup
    {
        public int Count => 2;

        public FeatureLevel Level => FeatureLevel.Floor;

        public List<GroupCall> Calls { get; } = [];

        public Task<RouteTable?> RoutesAsync() => Task.FromResult<RouteTable?>(null);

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
