using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Tests.Front;

public sealed class CatalogPageTests
{
    private const int DatabaseCount = 50_000;

    [Fact]
    public async Task A_page_of_a_backup_does_not_read_the_databases_of_other_pages()
    {
        var node = new CatalogNode();
        for (var number = 0; number < DatabaseCount; number++)
        {
            node.Routes.Databases.Put(new Database { Name = $"d{number:00000}", Revision = new(1) });
        }

        var grain = new BackupGrain(null!, node, node, TimeProvider.System);
        var cursor = new BackupCursor(node.Count, "d25000"u8.ToArray()).Encode();
        await grain.ReadAsync(cursor: cursor);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var page = await grain.ReadAsync(cursor: cursor);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, DatabaseCount * IntPtr.Size / 2);
        Assert.Equal((100, new BackupCursor(node.Count, "d25100"u8.ToArray()).Encode()), (page.Count, page.Cursor));
    }

    private sealed class CatalogNode : IVNodes, ISystemGroup
    {
        public RouteTable Routes { get; } = new();

        public int Count => 1;

        public FeatureLevel Level => FeatureLevel.Newest;

        public Task<RouteTable?> RoutesAsync() => Task.FromResult<RouteTable?>(Routes);

        public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call) => throw new NotSupportedException();

        public Task<JobAnswer> AskAsync(KeyedCall request) => throw new NotSupportedException();

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            throw new NotSupportedException();

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> requests) => throw new NotSupportedException();

        public Task<JobAnswer> AskAsync(SystemCommand command) => throw new NotSupportedException();

        public Task<long> UnfinishedAsync(RouteKey route) => throw new NotSupportedException();

        public Task<DatabaseUse> UseAsync(string database) => throw new NotSupportedException();
    }
}
