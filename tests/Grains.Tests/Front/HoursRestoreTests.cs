using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Routing;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Tests.Front;

public sealed class HoursRestoreTests
{
    private static readonly Route Plain = new() { Key = RouteKey.Of("shop", "a"), WebhookUrl = "https://a.example/" };

    private static readonly Route Office = Plain with
    {
        Key = RouteKey.Of("shop", "b"),
        Hours = new WeeklyHours { Zone = "Europe/Berlin", Ranges = [new(1, 540, 1_020)], ClosedDays = [21_177] },
    };

    [Fact]
    public async Task A_restore_keeps_the_hours()
    {
        var node = new RecordingNode();

        Assert.True((await RestoreAsync(node)).IsOk);

        Assert.True(Assert.IsType<RestoreRoute>(node.Commands[1]).Route.HasSameContent(Office));
    }

    [Fact]
    public void Only_a_page_with_hours_has_a_version_that_older_nodes_refuse()
    {
        Assert.Equal(1, BackupPage.Encode([Plain])[0]);
        Assert.Equal(2, BackupPage.Encode([Plain, Office])[0]);
    }

    private static Task<Interfaces.RestoreReply> RestoreAsync(RecordingNode node) =>
        new BackupGrain(node, node, node, TimeProvider.System)
            .RestoreAsync(new() { Data = BackupPage.Encode([Plain, Office]), Offset = 1 });

    private sealed class RecordingNode : INode, IVNodes, ISystemGroup
    {
        public int Count => 1;

        public FeatureLevel Level => FeatureLevel.Floor;

        public List<SystemCommand> Commands { get; } = [];

        public Interfaces.StoredKeys? ReadKeys() => null;

        public Task<RouteTable?> RoutesAsync() => Task.FromResult<RouteTable?>(new RouteTable());

        public Task<JobAnswer> AskAsync(SystemCommand command)
        {
            Commands.Add(command);
            return Task.FromResult(new JobAnswer(ErrorCode.None));
        }

        public bool IsReady(out string reason) => throw new NotSupportedException();

        public Task HandOverAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call) => throw new NotSupportedException();

        public Task<JobAnswer> AskAsync(KeyedCall call) => throw new NotSupportedException();

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            throw new NotSupportedException();

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls) => throw new NotSupportedException();

        public Task<long> UnfinishedAsync(RouteKey route) => throw new NotSupportedException();

        public Task<DatabaseUse> UseAsync(string database) => throw new NotSupportedException();
    }
}
