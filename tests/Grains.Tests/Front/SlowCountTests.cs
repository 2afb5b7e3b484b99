using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Front;

public sealed class SlowCountTests
{
    [Fact]
    public async Task A_limit_from_a_slow_dry_run_covers_all_jobs_of_unequal_vnodes()
    {
        var time = new ManualTime();
        var vnodes = new SlowVNodes(time, [9, 5]);
        var bulk = new BulkGrain(new Searches(vnodes, time), vnodes, time) { Database = "shop" };
        var cancel = new BulkSpec { Action = BulkKind.Cancel, IsForAll = true };

        var counted = await bulk.StartAsync(cancel with { IsDryRun = true });
        await bulk.StartAsync(cancel with { Limit = counted.Operation!.ExpectedCount });

        Assert.Equal([9L, 5L], vnodes.Started!.Quotas);
    }

    [Fact]
    public async Task A_start_is_refused_if_a_conflicting_operation_begins_during_its_count()
    {
        var time = new ManualTime();
        var move = new OperationSpec { Id = 1, Action = BulkAction.Move, Filter = new JobFilter { Database = "shop" } };
        var vnodes = new SlowVNodes(time, [1, 1]) { StartedDuringCount = move };
        var bulk = new BulkGrain(new Searches(vnodes, time), vnodes, time) { Database = "shop" };

        var reply = await bulk.StartAsync(new BulkSpec { Action = BulkKind.Cancel, IsForAll = true });

        Assert.Equal((Replies.ErrorOf(ErrorCode.TooManyOperations).Code, move), (reply.Error?.Code, vnodes.Started));
    }

    /// <summary>Vnodes that need a second to count each job.</summary>
    private sealed class SlowVNodes(ManualTime time, int[] jobCounts) : IVNodes
    {
        public int Count => jobCounts.Length;

        public FeatureLevel Level => FeatureLevel.Floor;

        public OperationSpec? Started { get; private set; }

        public OperationSpec? StartedDuringCount { get; init; }

        public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call) => Task.FromResult(new JobAnswer(ErrorCode.None)
        {
            Body = call switch
            {
                SearchVNode { Query.Filter.Collection: Locks.Home } => new QueryResult { Reached = JobPosition.End },
                SearchVNode { Query: { Kind: QueryKind.Count } count } => CountOne(vnode, count.After),
                ChangeOperation change => ResultOf(Started = change.Spec).Operations[0],
                _ => ResultOf(Started),
            },
        });

        public Task<JobAnswer> AskAsync(KeyedCall request) => throw new NotSupportedException();

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            throw new NotSupportedException();

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> requests) => throw new NotSupportedException();

        private QueryResult CountOne(VNodeId vnode, JobPosition after)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            Started ??= StartedDuringCount;
            var next = new JobPosition(after.Rank + 1, default);
            return new() { Counts = [1], Reached = next.Rank == jobCounts[vnode.Value] ? JobPosition.End : next };
        }

        private static QueryResult ResultOf(OperationSpec? spec) =>
            new() { Operations = spec is null ? [] : [new OperationRow { Spec = spec, Start = default, Quota = 0 }] };
    }
}
