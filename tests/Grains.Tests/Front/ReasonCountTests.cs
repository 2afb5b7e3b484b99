using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Front;

public sealed class ReasonCountTests
{
    private static readonly JobSelector ByReason = new() { Reason = "status 404" };
    private readonly ManualTime _time = new();

    [Fact]
    public void Events_refuse_a_reason_instead_of_ignoring_it() =>
        Assert.Equal("reason", SearchRules.CheckForEvents(ByReason)?.Details["field"]);

    [Theory]
    [InlineData(2, 0, true)]
    [InlineData(10, 301, true)]
    [InlineData(30, 1_101, false)]
    public async Task The_reasons_of_all_vnodes_and_pages_are_added_up_and_limited(int pages, int other, bool isExact)
    {
        var reply = await SearchOf(new FailingVNodes(_time) { PageCount = pages }).CountByReasonAsync(new());

        Assert.Equal(("common", 40L * pages), (reply.Reasons[0].Name, reply.Reasons[0].States[JobStatus.Dead]));
        Assert.Equal(Math.Min(Limits.ReasonsMax, (40 * pages) + 1), reply.Reasons.Length);
        Assert.Equal((other, isExact), (reply.OtherCount, reply.IsExact));
    }

    [Fact]
    public async Task A_slow_count_ends_and_says_so()
    {
        var vnodes = new FailingVNodes(_time) { Delay = TimeSpan.FromSeconds(1) };

        var reply = await SearchOf(vnodes).CountByReasonAsync(new JobSelector());

        Assert.Equal((16, false), (reply.Reasons[0].States[JobStatus.Dead], reply.IsExact));
    }

    private SearchGrain SearchOf(IVNodes vnodes) => new(new Searches(vnodes, _time)) { Database = "shop" };

    /// <summary>Each page of each vnode has one job with the reason "common", and one with a unique reason.</summary>
    private sealed class FailingVNodes(ManualTime time) : IVNodes
    {
        private static readonly long[] OneDead = [0, 0, 0, 0, 1];

        public int Count => 40;

        public FeatureLevel Level => FeatureLevel.Floor;

        public int PageCount { get; init; } = 1;

        public TimeSpan Delay { get; init; }

        public int AskedCount { get; private set; }

        public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call)
        {
            time.Advance(Delay);
            AskedCount++;
            var page = ((SearchVNode)call).Query.After.Rank + 1;
            var result = new QueryResult
            {
                Groups = [new("common", OneDead), new($"rare {AskedCount}", OneDead)],
                Reached = page == PageCount ? JobPosition.End : new JobPosition(page, default),
            };
            return Task.FromResult(new JobAnswer(ErrorCode.None) { Body = result });
        }

        public Task<JobAnswer> AskAsync(KeyedCall request) => throw new NotSupportedException();

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            throw new NotSupportedException();

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> requests) => throw new NotSupportedException();
    }
}
